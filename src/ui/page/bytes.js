// Bytes as text and back, and errors in the form of the engine's.

/**
 * @param {string} kind
 * @param {string} message
 * @param {string} [help]
 * @returns {{error: Failure}}
 */
export const failure = (kind, message, help) => ({ error: { kind, diagnostics: [{ message, help }] } });

/**
 * @param {Blob} blob
 * @returns {Promise<string>}
 */
export const base64Of = blob => new Promise((resolve, reject) => {
  const reader = new FileReader();
  reader.onload = () => resolve(String(reader.result).split(",")[1] ?? "");
  reader.onerror = () => reject(reader.error);
  reader.readAsDataURL(blob.slice());
});

/** @param {string} text to compress, as Base64 */
export const pack = async text =>
  base64Of(await new Response(new Blob([text]).stream().pipeThrough(new CompressionStream("gzip"))).blob());

/**
 * @param {string} base64 of compressed bytes
 * @param {number} most bytes that they may become
 */
export function unpack(base64, most) {
  const letters = atob(base64), bytes = new Uint8Array(letters.length);
  for (let at = 0; at < bytes.length; at++) bytes[at] = letters.charCodeAt(at);
  let size = 0;
  const limit = new TransformStream({
    transform(chunk, next) {
      size += chunk.length;
      if (size > most) throw new RangeError("too large");
      next.enqueue(chunk);
    },
  });
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip")).pipeThrough(limit)).arrayBuffer();
}
