/** What Docker's DNS address needs of RFC 1035: it asks for a name within a domain, and answers under the bare name. */

const headerBytes = 12;
const nameBytesMax = 255;
const addressTypes = [1, 28]; // A and AAAA
const nameError = 3;
/** A compressed name that points to the question's. */
const questionName = Buffer.from([0xc0, headerBytes]);

/** Sends a query to the pod's DNS server, and returns the response. */
export type Exchange = (query: Buffer) => Promise<Buffer>;

/**
 * Answers with the addresses that the name has in the pod's first search domain, which is its namespace. Any other query is
 * passed on as it is.
 * @throws RangeError for a malformed message
 */
export async function resolveAsDocker(query: Buffer, domain: string | undefined, exchange: Exchange): Promise<Buffer> {
  const nameEnd = endOfName(query, headerBytes);
  const type = query.readUInt16BE(nameEnd);
  const suffix = (domain?.split('.') ?? []).map((label) => Buffer.from([label.length, ...Buffer.from(label)]));
  const name = Buffer.concat([query.subarray(headerBytes, nameEnd - 1), ...suffix, Buffer.of(0)]);
  if (domain === undefined || !addressTypes.includes(type) || name.length > nameBytesMax) return exchange(query);

  const response = await exchange(Buffer.concat([headerOf(query, 0), name, query.subarray(nameEnd, nameEnd + 4)]));
  if ((response.readUInt8(3) & 0xf) === nameError) return exchange(query);

  const records = recordsOf(response, type).flatMap((record) => [questionName, record]);
  return Buffer.concat([headerOf(response, records.length / 2), query.subarray(headerBytes, nameEnd + 4), ...records]);
}

/** The ID and flags of a message, for one with a question and this many answers. */
function headerOf(message: Buffer, answers: number): Buffer {
  const header = Buffer.alloc(headerBytes);
  message.copy(header, 0, 0, 4);
  header.writeUInt16BE(1, 4);
  header.writeUInt16BE(answers, 6);
  return header;
}

/** The answers of one type, without their names. That drops the CNAMEs which have led to them. */
function recordsOf(response: Buffer, type: number): readonly Buffer[] {
  const records: Buffer[] = [];
  let at = endOfName(response, headerBytes) + 4;
  for (let left = response.readUInt16BE(6); left > 0; left--) {
    const start = endOfName(response, at);
    // The type, class and TTL come before the length of the data.
    at = start + 10 + response.readUInt16BE(start + 8);
    if (response.readUInt16BE(start) === type) records.push(response.subarray(start, at));
  }
  return records;
}

function endOfName(message: Buffer, start: number): number {
  for (let at = start; ; at += 1 + message.readUInt8(at)) {
    if (message.readUInt8(at) === 0) return at + 1;
    if (message.readUInt8(at) >= 0xc0) return at + 2;
  }
}
