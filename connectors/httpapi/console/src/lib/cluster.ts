import { createContext } from "svelte";
import { get, type Schemas } from "./api";
import { Poll } from "./poll.svelte";
import { session } from "./session.svelte";
import { t } from "$lib/translate";
import type { Tone } from "./words";

const [readContext, writeContext] = createContext<Poll<Schemas["ClusterBody"] | null>>();

/** Keeps one status for all components within the caller. It is null if the token may not read it. */
export function watchCluster() {
  writeContext(new Poll(async () => (session.allows("/v1/cluster") ? get("/v1/cluster") : null), { everyMs: 1000 }));
}

export function useCluster() {
  return readContext();
}

export const severities = {
  stopped: { tone: "bad", text: t("Processing stopped") },
  late: { tone: "warn", text: t("Delayed") },
  unsafe: { tone: "warn", text: t("At risk") },
  notice: { tone: "info", text: t("Needs review") },
} satisfies Record<string, { tone: Tone; text: string }>;

/** Lists the replicas of all nodes. A status's own `groups` are only those that the answering node holds. */
export function listReplicas(cluster: Schemas["ClusterBody"]) {
  return (cluster.nodes?.length ? cluster.nodes : [cluster])
    .flatMap(({ node, groups }) => (groups ?? []).map((group) => ({ ...group, node })))
    .sort((a, b) => a.group - b.group);
}
