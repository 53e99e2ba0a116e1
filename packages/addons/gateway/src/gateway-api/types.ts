import type { Condition, KubernetesObject, LabelSelector, ResourceType } from '@flotilla/api';

/**
 * This file declares the subset of the Gateway API that the gateway reads. Users install the CRDs,
 * so any field may be missing.
 */
export const apiGroup = 'gateway.networking.k8s.io';

export interface GatewayClass extends KubernetesObject {
  readonly spec: { readonly controllerName?: string; readonly parametersRef?: object };
  readonly status?: { readonly conditions?: readonly Condition[]; readonly supportedFeatures?: readonly object[] };
}

export interface GroupKindRef {
  readonly group?: string;
  readonly kind?: string;
}

export interface ObjectRef extends GroupKindRef {
  readonly name: string;
  readonly namespace?: string;
}

interface AllowedNamespaces {
  readonly from?: string;
  readonly selector?: LabelSelector;
}

export interface Listener {
  readonly name: string;
  readonly hostname?: string;
  readonly port: number;
  readonly protocol: string;
  readonly tls?: { readonly mode?: string; readonly certificateRefs?: readonly ObjectRef[]; readonly options?: object };
  readonly allowedRoutes?: {
    readonly namespaces?: AllowedNamespaces;
    readonly kinds?: readonly GroupKindRef[];
  };
}

interface GatewayAddress {
  readonly type?: string;
  readonly value?: string;
}

export interface ListenerStatus {
  readonly name: string;
  readonly supportedKinds: readonly GroupKindRef[];
  readonly attachedRoutes: number;
  readonly conditions: readonly Condition[];
}

export interface GatewayStatus {
  readonly addresses?: readonly GatewayAddress[];
  readonly conditions?: readonly Condition[];
  readonly listeners?: readonly ListenerStatus[];
  readonly attachedListenerSets?: number;
}

interface FrontendTls {
  readonly validation?: { readonly caCertificateRefs?: readonly ObjectRef[]; readonly mode?: string };
}

export interface Gateway extends KubernetesObject {
  readonly spec: {
    readonly gatewayClassName?: string;
    readonly listeners?: readonly Listener[];
    readonly addresses?: readonly GatewayAddress[];
    readonly infrastructure?: {
      readonly parametersRef?: object;
      readonly labels?: Readonly<Record<string, string>>;
      readonly annotations?: Readonly<Record<string, string>>;
    };
    readonly allowedListeners?: { readonly namespaces?: AllowedNamespaces };
    readonly tls?: {
      readonly frontend?: {
        readonly default?: FrontendTls;
        readonly perPort?: readonly { readonly port: number; readonly tls?: FrontendTls }[];
      };
      readonly backend?: { readonly clientCertificateRef?: ObjectRef };
    };
  };
  readonly status?: GatewayStatus;
}

export interface ListenerSet extends KubernetesObject {
  readonly spec: { readonly parentRef: ObjectRef; readonly listeners?: readonly Listener[] };
  readonly status?: Pick<GatewayStatus, 'conditions' | 'listeners'>;
}

export interface SubjectAltName {
  readonly type: string;
  readonly hostname?: string;
  readonly uri?: string;
}

export interface BackendTLSPolicy extends KubernetesObject {
  readonly spec: {
    readonly targetRefs?: readonly ParentRef[];
    readonly validation?: {
      readonly hostname?: string;
      readonly caCertificateRefs?: readonly ObjectRef[];
      readonly wellKnownCACertificates?: string;
      readonly subjectAltNames?: readonly SubjectAltName[];
    };
    readonly options?: object;
  };
  readonly status?: { readonly ancestors?: readonly ReferenceStatus<'ancestorRef'>[] };
}

export interface ParentRef extends ObjectRef {
  readonly sectionName?: string;
  readonly port?: number;
}

export interface ValueMatch {
  readonly type?: string;
  readonly name: string;
  readonly value: string;
}

export interface RouteMatch {
  readonly path?: { readonly type?: string; readonly value?: string };
  readonly headers?: readonly ValueMatch[];
  readonly queryParams?: readonly ValueMatch[];
  readonly method?: string;
}

export interface GRPCMatch {
  readonly method?: { readonly type?: string; readonly service?: string; readonly method?: string };
  readonly headers?: readonly ValueMatch[];
}

export interface HeaderFilter {
  readonly set?: readonly { readonly name: string; readonly value: string }[];
  readonly add?: readonly { readonly name: string; readonly value: string }[];
  readonly remove?: readonly string[];
}

export interface PathModifier {
  readonly type: string;
  readonly replaceFullPath?: string;
  readonly replacePrefixMatch?: string;
}

export interface RedirectFilter {
  readonly scheme?: string;
  readonly hostname?: string;
  readonly path?: PathModifier;
  readonly port?: number;
  readonly statusCode?: number;
}

export interface MirrorFilter {
  readonly backendRef: BackendRef;
  readonly percent?: number;
  readonly fraction?: { readonly numerator: number; readonly denominator?: number };
}

export interface CorsFilter {
  readonly allowOrigins?: readonly string[];
  readonly allowCredentials?: boolean;
  readonly allowMethods?: readonly string[];
  readonly allowHeaders?: readonly string[];
  readonly exposeHeaders?: readonly string[];
  readonly maxAge?: number;
}

export interface RouteFilter {
  readonly type: string;
  readonly requestHeaderModifier?: HeaderFilter;
  readonly responseHeaderModifier?: HeaderFilter;
  readonly requestRedirect?: RedirectFilter;
  readonly urlRewrite?: { readonly hostname?: string; readonly path?: PathModifier };
  readonly requestMirror?: MirrorFilter;
  readonly cors?: CorsFilter;
}

export interface BackendRef extends ObjectRef {
  readonly port?: number;
  readonly weight?: number;
  readonly filters?: readonly RouteFilter[];
}

export interface RouteRule {
  readonly matches?: readonly RouteMatch[];
  readonly filters?: readonly RouteFilter[];
  readonly backendRefs?: readonly BackendRef[];
  readonly timeouts?: { readonly request?: string; readonly backendRequest?: string };
}

/** One controller's status of a route for a parent, or of a policy for an ancestor. */
export type ReferenceStatus<Field extends string> = Readonly<Record<Field, ParentRef>> & {
  readonly controllerName: string;
  readonly conditions: readonly Condition[];
};

export const routeKinds = ['HTTPRoute', 'GRPCRoute', 'TLSRoute', 'TCPRoute', 'UDPRoute'] as const;
export type RouteKind = (typeof routeKinds)[number];

/** Also stands for the other kinds of routes, which differ only in their rules. */
export interface HTTPRoute extends KubernetesObject {
  readonly spec: {
    readonly parentRefs?: readonly ParentRef[];
    readonly hostnames?: readonly string[];
    readonly rules?: readonly RouteRule[];
  };
  readonly status?: { readonly parents?: readonly ReferenceStatus<'parentRef'>[] };
}

export interface ReferenceGrant extends KubernetesObject {
  readonly spec: {
    readonly from?: readonly { readonly group: string; readonly kind: string; readonly namespace: string }[];
    readonly to?: readonly { readonly group: string; readonly kind: string; readonly name?: string }[];
  };
}

const of = <T extends KubernetesObject>(version: string, kind: string, plural: string, namespaced = true) =>
  ({ group: apiGroup, version, kind, plural, namespaced }) as ResourceType<T>;

/** The supported API versions of each kind, in order of preference. */
export const gatewayTypes = {
  classes: [of<GatewayClass>('v1', 'GatewayClass', 'gatewayclasses', false)],
  gateways: [of<Gateway>('v1', 'Gateway', 'gateways')],
  listenerSets: [of<ListenerSet>('v1', 'ListenerSet', 'listenersets')],
  policies: ['v1', 'v1alpha3'].map((version) => of<BackendTLSPolicy>(version, 'BackendTLSPolicy', 'backendtlspolicies')),
  routes: (kind: RouteKind) =>
    ['v1', 'v1alpha3', 'v1alpha2'].map((version) => of<HTTPRoute>(version, kind, `${kind.toLowerCase()}s`)),
  grants: [
    of<ReferenceGrant>('v1', 'ReferenceGrant', 'referencegrants'),
    of<ReferenceGrant>('v1beta1', 'ReferenceGrant', 'referencegrants'),
  ],
} as const;
