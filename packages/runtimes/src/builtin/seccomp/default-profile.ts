import { actions, type Condition, defaultFlags, errnos, type Rule, refuse, type SeccompProfile } from './profile.js';
import type { ArchitectureName } from './system-calls.js';

/** What every container may do; the same calls as with containerd and Docker. */
const always = [
  // files
  'open openat openat2 creat close close_range read readv pread64 preadv preadv2 write writev pwrite64 pwritev pwritev2',
  'lseek _llseek dup dup2 dup3 pipe pipe2 fcntl ioctl flock sendfile copy_file_range splice tee vmsplice fallocate',
  'truncate ftruncate readahead fadvise64 fadvise64_64 cachestat sync fsync fdatasync syncfs sync_file_range',
  'stat fstat lstat newfstatat fstatat statx statfs fstatfs statmount listmount access faccessat faccessat2 umask',
  'chmod fchmod fchmodat fchmodat2 chown lchown fchown fchownat utime utimes futimesat utimensat name_to_handle_at',
  'link linkat symlink symlinkat readlink readlinkat unlink unlinkat rename renameat renameat2 mknod mknodat',
  'mkdir mkdirat rmdir getdents getcwd chdir fchdir',
  'getxattr lgetxattr fgetxattr getxattrat setxattr lsetxattr fsetxattr setxattrat',
  'listxattr llistxattr flistxattr listxattrat removexattr lremovexattr fremovexattr removexattrat',
  // waiting for them
  'select _newselect pselect6 poll ppoll epoll_create epoll_create1 epoll_ctl epoll_ctl_old epoll_wait epoll_wait_old',
  'epoll_pwait epoll_pwait2 eventfd eventfd2 signalfd signalfd4 fanotify_mark',
  'inotify_init inotify_init1 inotify_add_watch inotify_rm_watch',
  'io_setup io_submit io_cancel io_getevents io_pgetevents io_destroy',
  // memory
  'brk mmap mmap2 munmap mremap mprotect madvise mincore msync mseal mlock mlock2 mlockall munlock munlockall',
  'remap_file_pages memfd_create memfd_secret membarrier map_shadow_stack pkey_alloc pkey_free pkey_mprotect',
  // processes and threads
  'fork vfork execve execveat exit exit_group wait4 waitid waitpid getpid getppid gettid getpgid getpgrp setpgid getsid setsid',
  'futex futex_wait futex_waitv futex_wake futex_requeue get_robust_list set_robust_list set_tid_address rseq restart_syscall',
  'get_thread_area set_thread_area arch_prctl modify_ldt prctl pidfd_open process_mrelease uretprobe',
  'ptrace process_vm_readv process_vm_writev getcpu getpriority setpriority ioprio_get ioprio_set',
  'sched_yield sched_getaffinity sched_setaffinity sched_getattr sched_setattr sched_getparam sched_setparam',
  'sched_getscheduler sched_setscheduler sched_get_priority_max sched_get_priority_min sched_rr_get_interval',
  'getrlimit ugetrlimit setrlimit prlimit64 getrusage',
  // signals
  'kill tkill tgkill pidfd_send_signal pause alarm sigaltstack sigprocmask sigreturn rt_sigaction rt_sigpending rt_sigprocmask',
  'rt_sigqueueinfo rt_tgsigqueueinfo rt_sigreturn rt_sigsuspend rt_sigtimedwait',
  // who one is, and what one gives up
  'getuid geteuid getresuid setuid setreuid setresuid setfsuid getgid getegid getresgid setgid setregid setresgid setfsgid',
  'getgroups setgroups capget capset seccomp landlock_create_ruleset landlock_add_rule landlock_restrict_self',
  'lsm_get_self_attr lsm_set_self_attr lsm_list_modules',
  // sockets and messages
  'socketcall socketpair bind connect listen accept accept4 shutdown getsockname getpeername getsockopt setsockopt',
  'send sendto sendmsg sendmmsg recv recvfrom recvmsg recvmmsg',
  'ipc msgget msgsnd msgrcv msgctl semget semop semtimedop semctl shmget shmat shmdt shmctl',
  'mq_open mq_unlink mq_timedsend mq_timedreceive mq_notify mq_getsetattr',
  // time, and the machine
  'time times gettimeofday nanosleep clock_gettime clock_getres clock_nanosleep clock_adjtime adjtimex getitimer setitimer',
  'timer_create timer_delete timer_getoverrun timer_gettime timer_settime timerfd_create timerfd_gettime timerfd_settime',
  'uname sysinfo getrandom',
  // 32-bit ARM's own
  'arm_fadvise64_64 arm_sync_file_range breakpoint cacheflush set_tls',
].join(' ');

/** What takes a capability, in setpriv(1)'s words. */
const byCapability: Readonly<Record<string, string>> = {
  bpf: 'bpf',
  dac_read_search: 'open_by_handle_at',
  perfmon: 'perf_event_open',
  sys_admin:
    'clone clone3 unshare setns mount umount umount2 mount_setattr move_mount open_tree fsopen fsconfig fsmount fspick quotactl quotactl_fd sethostname setdomainname bpf perf_event_open fanotify_init lookup_dcookie syslog',
  sys_boot: 'reboot',
  sys_chroot: 'chroot',
  sys_module: 'init_module finit_module delete_module',
  sys_nice: 'get_mempolicy set_mempolicy set_mempolicy_home_node mbind',
  sys_pacct: 'acct',
  sys_ptrace: 'kcmp pidfd_getfd process_madvise',
  sys_rawio: 'iopl ioperm',
  sys_time: 'settimeofday stime clock_settime',
  sys_tty_config: 'vhangup',
  syslog: 'syslog',
};

/** `CLONE_NEW…`: mounts, cgroups, host names, IPC, users, processes and network. */
const cloneNamespaces = 0x7e02_0000n;
const [addressFamilyAlg, addressFamilyVsock] = [38n, 40n];
/** `PER_LINUX`, `PER_LINUX32`, both with `UNAME26`, and the question which one it is. */
const personalities = [0n, 0x8n, 0x2_0000n, 0x2_0008n, 0xffff_ffffn];

/** The runtime's own profile: what is not named here is refused. @param has tells whether the container has a capability */
export function defaultProfile(architectures: readonly ArchitectureName[], has: (capability: string) => boolean): SeccompProfile {
  const extra = Object.entries(byCapability).flatMap(([capability, names]) => (has(capability) ? [allow(names)] : []));
  const withoutAdmin: readonly Rule[] = [
    allow('clone', { operator: 'MASKED_EQ', value: cloneNamespaces }),
    // Its flags lie in memory, where no filter can look. C libraries take `clone` instead when there is no such call.
    { names: ['clone3'], action: refuse(errnos.ENOSYS), conditions: [] },
  ];
  return {
    defaultAction: refuse(errnos.EPERM),
    architectures,
    flags: defaultFlags,
    rules: [
      allow(always),
      ...extra,
      ...(has('sys_admin') ? [] : withoutAdmin),
      allow('socket', { operator: 'LT', value: addressFamilyAlg }),
      allow('socket', { operator: 'EQ', value: addressFamilyAlg + 1n }),
      allow('socket', { operator: 'GT', value: addressFamilyVsock }),
      ...personalities.map((value) => allow('personality', { operator: 'EQ', value })),
    ],
  };
}

/** @param condition of the call's first argument */
function allow(names: string, condition?: Pick<Condition, 'operator' | 'value'>): Rule {
  return {
    names: names.split(' ').flatMap(withWiderForms),
    action: actions.allow,
    conditions: condition === undefined ? [] : [{ argument: 0, valueTwo: 0n, ...condition }],
  };
}

/** 32-bit programs have some calls once more, for longer numbers of users, bytes and seconds. */
function withWiderForms(name: string): readonly string[] {
  return [name, `${name}32`, `${name}64`, `${name}_time64`];
}
