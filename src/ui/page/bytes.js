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

/** @param {string} base64 */
export const bytesOfBase64 = base64 => Uint8Array.from(atob(base64), letter => letter.charCodeAt(0));

/**
 * Reads what `as_text` in `engine.rs` has written.
 * @param {string} text
 * @param {number} length in bytes
 */
export function bytesOfText(text, length) {
  const bytes = new Uint8Array(length);
  let bits = 0, count = 0, end = 0;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code > 127) {
      bits = bits << 7 | "\0\n\r<".charCodeAt((code >> 7) - 2);
      count += 7;
    }
    bits = bits << 7 | code & 127;
    for (count += 7; count >= 8; count -= 8) bytes[end++] = bits >> count - 8;
  }
  return bytes;
}

/**
 * @param {Uint8Array<ArrayBuffer>} bytes that are compressed
 * @param {number} most bytes that they may become
 */
export function unpack(bytes, most) {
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
