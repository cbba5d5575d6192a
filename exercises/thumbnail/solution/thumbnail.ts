// A task's payload, such as {"photo": "wren.jpg", "width": 320}. It stays in the queue while programs are
// upgraded, so a worker must be able to decode what older producers wrote.

// ANCHOR: exercise-thumbnail-Thumbnail
export type Thumbnail = { photo: string; width: number; height?: number };
// ANCHOR_END: exercise-thumbnail-Thumbnail

function isPixels(value: unknown): value is number {
  return typeof value === "number" && Number.isInteger(value) && value >= 1 && value <= 10_000;
}

function isFileName(value: unknown): value is string {
  return typeof value === "string" && /^[\w-][\w.-]{0,99}$/.test(value);
}

// ANCHOR: exercise-thumbnail-encode
export function encode({ photo, width, height }: Thumbnail): string {
  return JSON.stringify({ photo, width, height });
}
// ANCHOR_END: exercise-thumbnail-encode

// Undefined if the payload is invalid. Ignores unknown fields, which a newer producer may send.
export function decode(payload: string): Thumbnail | undefined {
  let fields: Record<string, unknown>;
  try {
    fields = JSON.parse(payload) ?? {};
  } catch {
    return undefined;
  }
  // ANCHOR: exercise-thumbnail-decode
  const { photo, width, height } = fields;
  if (!isFileName(photo) || !isPixels(width)) return undefined;
  if (height !== undefined && !isPixels(height)) return undefined;
  return { photo, width, height };
  // ANCHOR_END: exercise-thumbnail-decode
}
