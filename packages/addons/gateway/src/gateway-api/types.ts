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

interface ObjectRef extends GroupKindRef {
  readonly name: string;
  readonly namespace?: string;
}

export interface Listener {
  readonly name: string;
  readonly hostname?: string;
  readonly port: number;
  readonly protocol: string;
  readonly tls?: { readonly mode?: string; readonly certificateRefs?: readonly ObjectRef[] };
  readonly allowedRoutes?: {
    readonly namespaces?: { readonly from?: string; readonly selector?: LabelSelector };
    readonly kinds?: readonly GroupKindRef[];
  };
}

interface GatewayAddress {
  readonly type?: string;
  readonly value?: string;
}

interface ListenerStatus {
  readonly name: string;
  readonly supportedKinds: readonly GroupKindRef[];
  readonly attachedRoutes: number;
  readonly conditions: readonly Condition[];
}

export interface GatewayStatus {
  readonly addresses?: readonly GatewayAddress[];
  readonly conditions?: readonly Condition[];
  readonly listeners?: readonly ListenerStatus[];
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
    readonly tls?: { readonly frontend?: object };
  };
  readonly status?: GatewayStatus;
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

export interface RouteParentStatus {
  readonly parentRef: ParentRef;
  readonly controllerName: string;
  readonly conditions: readonly Condition[];
}

/** HTTPRoutes and GRPCRoutes are served. Routes of the other kinds only get a status. */
export const routeKinds = ['HTTPRoute', 'GRPCRoute', 'TLSRoute', 'TCPRoute', 'UDPRoute'] as const;
export type RouteKind = (typeof routeKinds)[number];

/** Also stands for the other kinds of routes, which differ only in their rules. */
export interface HTTPRoute extends KubernetesObject {
  readonly spec: {
    readonly parentRefs?: readonly ParentRef[];
    readonly hostnames?: readonly string[];
    readonly rules?: readonly RouteRule[];
  };
  readonly status?: { readonly parents?: readonly RouteParentStatus[] };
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
  routes: (kind: RouteKind) =>
    ['v1', 'v1alpha3', 'v1alpha2'].map((version) => of<HTTPRoute>(version, kind, `${kind.toLowerCase()}s`)),
  grants: [
    of<ReferenceGrant>('v1', 'ReferenceGrant', 'referencegrants'),
    of<ReferenceGrant>('v1beta1', 'ReferenceGrant', 'referencegrants'),
  ],
} as const;
