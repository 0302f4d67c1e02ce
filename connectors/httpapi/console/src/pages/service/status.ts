import { post, type Schemas } from "$lib/api";
import { writeOnce } from "$lib/write";

/** Changes the named fields of an agent's status. The node keeps the others. */
export function changeStatus(id: string, body: Schemas["AgentChange"]) {
  return writeOnce([id, body], (key) => post("/v1/agents/{id}/status", { params: { id }, body, key }));
}
