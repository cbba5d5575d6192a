// Downloads the files that web/build puts beside the bundles.

/** From theme/version.js. A Worker has none, and neither has the page of `./lab replay --open`. */
const { siteVersion } = globalThis as {
  siteVersion?: { urlOf(name: string): string; verify(names: string[]): Promise<void> };
};

/** What a Worker has downloaded since its last reply. Its page verifies those files. */
export const unverified: string[] = [];

/** Call this after downloading files, or failing to. Rejects if the site has been updated under the page. */
export async function verify(names: string[]): Promise<void> {
  if (siteVersion) await siteVersion.verify(names);
  else unverified.push(...names);
}

/** Such an error says nothing about the reader's code. */
export const isUpdate = (error: unknown): error is Error => error instanceof Error && error.name === "Updated";

/** `./lab up` builds the modules in the background, so one may be missing for a few minutes. */
export class NotBuilt extends Error {
  name = "NotBuilt";
}

export const notBuilt = (name: string): NotBuilt =>
  new NotBuilt(`${name} is missing. ./lab up builds it in the background, and ./lab book build builds it now.`);

/** Says nothing about the reader's code. */
export class NotDownloaded extends Error {
  name = "NotDownloaded";
  message = "A file could not be downloaded. Check your connection, and try again.";
}

/** For a download that does not go through `fetchAsset`, such as an import. */
export function downloaded<T>(download: Promise<T>): Promise<T> {
  return download.catch((cause) => Promise.reject(new NotDownloaded(undefined, { cause })));
}

export function assetUrl(name: string): URL {
  return new URL(name, import.meta.url);
}

/** Throws if the site's script is known to be newer than the page. */
export function startWorker(script: string): Worker {
  return new Worker(siteVersion?.urlOf(script) ?? assetUrl(script), { type: "module" });
}

export async function fetchAsset(name: string): Promise<Response> {
  const response = await downloaded(fetch(assetUrl(name), { cache: "no-cache" })).finally(() => verify([name]));
  if (response.status === 404) throw notBuilt(name);
  if (!response.ok) throw new NotDownloaded();
  return response;
}

/** Loads each key once, but tries again after a failure. */
export function cached<T>(load: (key: string) => Promise<T>): (key: string) => Promise<T> {
  const results = new Map<string, Promise<T>>();
  return (key) => {
    const result = results.get(key) ?? load(key);
    results.set(key, result);
    result.catch(() => results.delete(key));
    return result;
  };
}

/** Large files are stored compressed, because a plain static server does not compress them. */
export async function fetchGzipped(name: string): Promise<Response> {
  const { body } = await fetchAsset(`${name}.gzip`);
  const type = name.endsWith(".wasm") ? "application/wasm" : "application/octet-stream";
  return new Response(body?.pipeThrough(new DecompressionStream("gzip")), { headers: { "content-type": type } });
}
