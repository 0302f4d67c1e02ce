import { expect } from "@playwright/test";
import { execFileSync, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { programs } from "./build";

/** The tokens that every cluster knows, each with its settings. */
const rights = {
  admin: "",
  store: "roles=stock,act locations=harbour",
  guide: "roles=guide locations=harbour staff=g-1",
  brand: "roles=marketer brands=acme",
  marketer: "roles=marketer",
  agent: "roles=agent staff=a-1",
  supervisor: "roles=supervisor staff=a-9",
  desk: "roles=orders",
  planner: "roles=act",
  operator: "roles=operate",
};
export type Holder = keyof typeof rights;
export const nameToken = (holder: Holder) => `the-secret-token-of-${holder}`;
const patiently = { timeout: 90_000, intervals: [100] };

class Program {
  #output = "";
  #child;
  #exited;

  constructor(name: string, args: string[]) {
    this.#child = spawn(join(programs, name), args);
    this.#exited = once(this.#child, "exit");
    for (const stream of [this.#child.stdout, this.#child.stderr]) stream.on("data", (text) => (this.#output += text));
  }

  async awaitOutput(pattern: RegExp) {
    await expect.poll(() => this.#output, patiently).toMatch(pattern);
    return pattern.exec(this.#output)?.[1] ?? "";
  }

  /** Gives the test broker a command, and waits until it is done. */
  async command(line: string) {
    this.#output = "";
    this.#child.stdin.write(`${line}\n`);
    await this.awaitOutput(/^ok$/m);
  }

  async kill() {
    this.#child.kill("SIGKILL");
    await this.#exited;
  }
}

async function findAddresses(count: number) {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const addresses = servers.map((server) => `127.0.0.1:${(server.address() as AddressInfo).port}`);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return addresses;
}

export async function callApi(url: string, body?: object) {
  const headers = {
    "Content-Type": "application/json",
    Authorization: `Bearer ${nameToken("admin")}`,
    "Idempotency-Key": randomUUID(),
  };
  const response = await fetch(url, { method: body ? "POST" : "GET", headers, body: JSON.stringify(body) });
  const text = await response.text();
  if (!response.ok) throw new Error(`${url}: ${response.status} ${text}`);
  return JSON.parse(text);
}

export function sendEvent(node: string, event: object) {
  return callApi(`${node}/v1/events`, { id: randomUUID(), ...event });
}

export function placeOrder(node: string, order: string, line: object, more: object = {}) {
  return callApi(`${node}/v1/orders`, {
    order,
    channel: "own_online",
    currency: "CNY",
    lines: [{ line: 1, quantity: 1, unit_price: "10", ...line }],
    ...more,
  });
}

/** Real processes on loopback, with their files. */
export class Rig {
  #folder = mkdtempSync(join(tmpdir(), "anabranch-console-"));
  #started: Program[] = [];

  #start(name: string, args: string[]) {
    const program = new Program(name, args);
    this.#started.push(program);
    return program;
  }

  writeFile(name: string, text: string) {
    const path = join(this.#folder, name);
    writeFileSync(path, text, { mode: 0o600 });
    return path;
  }

  async startBroker() {
    const shown = execFileSync(join(programs, "anabranch"), ["topology", "show", "--format=json"], {
      encoding: "utf8",
    });
    const { topics } = JSON.parse(shown) as { topics: { name: string; compacted: boolean }[] };
    const names = topics.map((topic) => (topic.compacted ? `${topic.name}:compacted` : topic.name));
    const broker = this.#start("testbroker", names);
    return { broker, kafka: await broker.awaitOutput(/Kafka on (\S+)\n/) };
  }

  async startDev(flags: string[] = [], name = "anabranch") {
    const kafka = flags.includes("--kafka") ? [] : ["--kafka-port=0"];
    const dev = this.#start(name, [
      "dev",
      "--quiet",
      "--http=127.0.0.1:0",
      "--durability=memory",
      `--data=${this.#folder}/dev`,
      ...kafka,
      ...flags,
    ]);
    const url = await dev.awaitOutput(/console +(http:\S+)\/\s/);
    await expect(() => callApi(`${url}/readyz`)).toPass(patiently);
    return url;
  }

  /** Plays events on a node with the replay clock, for what takes minutes on the wall clock. */
  replayEvents(url: string, events: object[]) {
    const lines = events.map((event) => JSON.stringify({ id: randomUUID(), source: "test", ...event }) + "\n");
    const file = this.writeFile("events.jsonl", lines.join(""));
    execFileSync(join(programs, "anabranch"), ["replay", "events", file, "--addr", new URL(url).host], {
      stdio: "pipe",
    });
  }

  /** Starts a process for each node. They ask for tokens. */
  async startCluster(
    size: number,
    settings: object = {},
    httpSettings: object = {},
    { hasArchive = false, recipientTypes = [] as string[] } = {},
  ) {
    const { kafka } = await this.startBroker();
    const key = join(this.#folder, "people.key");
    execFileSync(join(programs, "anabranch"), ["key", "create", key]);
    const lines = Object.entries(rights).map(([name, more]) => `${nameToken(name as Holder)} name=${name} ${more}\n`);
    const tokensFile = this.writeFile("tokens", lines.join(""));
    const addresses = await findAddresses(2 * size);
    const peers = addresses.splice(size);
    const nodes = addresses.map((http, index) => {
      const id = `n${index + 1}`;
      const config = {
        node: { id, data: join(this.#folder, id), http, peer: peers[index], zone: `zone-${index + 1}` },
        cluster: { name: "retail", join: size > 1 ? peers : undefined, ...settings },
        kafka: { brokers: [kafka] },
        privacy: { pseudonym_key_file: key, recipient_types: recipientTypes },
        http: { auth: { tokens_file: tokensFile }, ...httpSettings },
        archive: hasArchive ? { url: join(this.#folder, "archive") } : undefined,
      };
      return {
        id,
        url: `http://${http}`,
        program: this.#start("anabranch", ["serve", "--config", this.writeFile(`${id}.yaml`, JSON.stringify(config))]),
      };
    });
    const url = `http://${addresses[0]}`;
    if (size > 1) await expect(() => callApi(`${url}/v1/cluster/init`, {})).toPass(patiently);
    for (const node of nodes) await expect(() => callApi(`${node.url}/readyz`)).toPass(patiently);
    return {
      url,
      urls: nodes.map((node) => node.url),
      killNode: (id: string) => nodes.find((node) => node.id === id)?.program.kill(),
    };
  }

  async stop() {
    await Promise.all(this.#started.map((program) => program.kill()));
    rmSync(this.#folder, { recursive: true });
  }
}
