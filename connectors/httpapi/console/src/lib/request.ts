import { t } from "./translate";

const timeoutMs = 15_000;

/** A failed request. The status is 0 if the node did not answer. */
export class ApiError extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

/** Asks the node that served the page. Addresses are relative, so that a proxy may add a prefix. */
export async function askNode(address: string, init: RequestInit = {}): Promise<Response> {
  const response = await fetch(`.${address}`, {
    signal: AbortSignal.timeout(timeoutMs),
    cache: "no-store",
    ...init,
  }).catch(() => {
    throw new ApiError(0, t("The node is not responding."));
  });
  if (response.ok) return response;
  const isProblem = response.headers.get("Content-Type")?.includes("json");
  const problem: { detail?: string } = isProblem ? await response.json() : {};
  const answer = `${response.status} ${response.statusText}`;
  throw new ApiError(response.status, problem.detail ?? t("The response was {answer}.", { answer }));
}

export const hasStatus = (error: unknown, ...statuses: number[]) =>
  error instanceof ApiError && statuses.includes(error.status);
