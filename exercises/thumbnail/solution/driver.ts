// Passes the checker's calls to thumbnail.ts. You do not need to change this file.
import { serve } from "./calls.ts";
import { decode, encode, type Thumbnail } from "./thumbnail.ts";

serve({
  encode: ({ job }: { job: Thumbnail }) => Buffer.from(encode(job)).toString("base64"),
  decode({ payload }: { payload: string }) {
    const job: (Thumbnail & { height?: unknown }) | undefined = decode(Buffer.from(payload, "base64").toString());
    if (!job) return {};
    const { photo, width, height } = job;
    // The checker cannot represent any other height.
    const fits = typeof height === "number" && Number.isInteger(height) && height > 0 && height < 2 ** 32;
    return { job: { photo, width, height: fits ? height : undefined } };
  },
});
