// A reporter for `node --test` that reports skipped tests to ./lab test through the file LAB_SKIPS.
import { appendFileSync } from 'node:fs';
import { Transform } from 'node:stream';

export default new Transform({
  writableObjectMode: true,
  transform({ type, data }, _encoding, done) {
    const skip = (type === 'test:pass' || type === 'test:fail') && (data.skip || data.todo);
    if (skip && process.env.LAB_SKIPS) {
      const reason = skip === true ? 'no reason given' : skip.replace(/\s+/g, ' ');
      appendFileSync(process.env.LAB_SKIPS, `${data.name}\t${reason}\n`);
    }
    done();
  },
});
