type Codec = typeof import('./codec.js');

let loading: Promise<Codec> | undefined;

/** Loads the protobuf codec on first use: only Go clients need it. */
export function loadProtobuf(): Promise<Codec> {
  loading ??= import('./codec.js');
  return loading;
}
