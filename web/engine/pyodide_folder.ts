// Pyodide downloads its own files, so only a new folder keeps a browser from using cached files of another release.
import manifest from "../package.json" with { type: "json" };

export const PYODIDE = `pyodide-${manifest.dependencies.pyodide}/`;
