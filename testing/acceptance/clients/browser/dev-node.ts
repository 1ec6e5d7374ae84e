// A `millrace dev` node in a temporary directory, and commands that address it.
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

export class DevNode {
  readonly #launcher: string;
  readonly #port: string;
  readonly #directory = mkdtempSync(join(tmpdir(), 'millrace-browser-'));
  #process?: ChildProcess;

  constructor(launcher: string, port: string) {
    this.#launcher = launcher;
    this.#port = port;
  }

  /** @returns the printed link to the console, with a new token */
  async start(): Promise<URL> {
    const node = spawn(this.#launcher, ['dev', '--dir', this.#directory, '--port', this.#port], { stdio: ['ignore', 'pipe', 'inherit'] });
    this.#process = node;
    for await (const line of createInterface(node.stdout)) {
      if (!line.startsWith('Console: ')) continue;
      node.stdout.resume();
      return new URL(line.slice('Console: '.length));
    }
    throw new Error('The node did not start');
  }

  async stop(): Promise<void> {
    if (this.#process?.kill()) await once(this.#process, 'exit');
    this.#process = undefined;
  }

  async remove(): Promise<void> {
    await this.stop();
    rmSync(this.#directory, { recursive: true });
  }

  run(args: string[], input = ''): string {
    return execFileSync(this.#launcher, [...args, '-b', `127.0.0.1:${this.#port}`], { input, encoding: 'utf8', stdio: 'pipe' });
  }

  /** Starts a command that runs until it is killed. */
  spawn(args: string[]): ChildProcess {
    return spawn(this.#launcher, [...args, '-b', `127.0.0.1:${this.#port}`], { stdio: 'ignore' });
  }

  /** @param records in the form of `consume --json` */
  produce(topic: string, records: object[]): void {
    this.run(['produce', topic, '--input', 'dump'], records.map((record) => JSON.stringify(record)).join('\n'));
  }
}
