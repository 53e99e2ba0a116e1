/** A project with one site for each option of `x-flotilla`. */

import { plainImage } from './projects.ts';

const cgi = (script: string) => `#!/bin/sh\n${script}\n`;
const respond = (text: string) => `printf 'Content-Type: text/plain\\n\\n%s' "${text}"`;

export const sitePassword = 'pa$$word: #1';

export const siteFiles: Readonly<Record<string, string>> = {
  'www/index.html': `<p>${'welcome '.repeat(1_000)}`,
  'www/app.js': 'console.log(1);\n'.repeat(1_000),
  'www/cgi-bin/user.sh': cgi(respond('$HTTP_REMOTE_USER')),
  'www/cgi-bin/version.sh': cgi(respond('version $VERSION')),
  'www/cgi-bin/slow.sh': cgi(`sleep $QUERY_STRING; ${respond('done')}`),
  'www/cgi-bin/verify.sh': cgi(
    `[ "$HTTP_COOKIE" = session=ann ] && printf 'Status: 200 OK\\r\\nRemote-User: ann\\r\\n' || printf 'Status: 401 Unauthorized\\r\\n'
printf 'Content-Length: 0\\r\\n\\r\\n'`,
  ),
  // From `htpasswd -m`, for the password "sé:same".
  users: 'bob:$apr1$/Ve0tZqR$7LFIf1EaUXXmsU2JKexMo/\n',
  'compose.yaml': `
x-server: &server
  image: ${plainImage}
  command: httpd -f -p 80 -h /www
  init: true
  expose: [80]
  volumes: [./www:/www:ro]
services:
  plain:
    <<: *server
    x-flotilla: { site: plain.localhost, compression: "off" }
  staff:
    <<: *server
    x-flotilla:
      passwords:
        ann: $PASSWORD
      password_file: ./users
      allow: [0.0.0.0/0]
  office:
    <<: *server
    x-flotilla: { site: office.localhost, allow: 192.0.2.0/24 }
  members:
    <<: *server
    x-flotilla:
      site: members.localhost
      login: http://sso/cgi-bin/verify.sh
      login_page: https://sso.example/start
      login_headers: [Remote-User]
  sso: *server
  shop:
    <<: *server
    x-flotilla:
      site: shop.example
      certificate: ./cert.pem
      certificate_key: $TLS_KEY
      redirect_www: true
      timeout: 1s
      compression: text
      annotations: { app-root: /index.html }
`,
  'guarded.yaml': 'services: { plain: { environment: { VERSION: 2 }, x-flotilla: { passwords: { ann: $PASSWORD } } } }',
};
