// Node runs this before a TypeScript answer that is being debugged. The answer then reads the recording LAB_INPUTS, and
// stops at the lines LAB_STOPS.
const { closeSync, openSync } = require("node:fs");
const { Session } = require("node:inspector");
const { pathToFileURL } = require("node:url");

// A new file gets the lowest free descriptor. The responses are discarded, and prints go to standard error.
closeSync(0);
openSync(process.env.LAB_INPUTS ?? "", "r");
closeSync(1);
openSync("/dev/null", "w");
process.env.LAB_ROUTE_PRINTS = "1";
require("../preload/preload.cjs");

if (process.env.LAB_STOPS) {
  const session = new Session();
  session.connect();
  session.post("Debugger.enable");
  for (const [file, line] of JSON.parse(process.env.LAB_STOPS)) {
    const url = pathToFileURL(file).href;
    session.post("Debugger.setBreakpointByUrl", { url, lineNumber: line - 1, condition: "stopInHandlers" });
  }
  Object.assign(globalThis, { stopInHandlers: true });
}
