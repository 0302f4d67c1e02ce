import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";

export const programs = fileURLToPath(new URL("../../../../bin/", import.meta.url));

/** The programs embed dist, so the tests see what a user is served. */
export default function buildPrograms() {
  const packages = ["cmd/anabranch", "docs/example/cmd/depots", "internal/testing/testbroker"];
  const imports = packages.map((name) => `anabranch.dev/${name}`);
  // No debugger runs here, and programs without symbols are linked sooner.
  execFileSync("go", ["build", "-ldflags=-s -w", "-o", programs, ...imports], { stdio: "inherit" });
}
