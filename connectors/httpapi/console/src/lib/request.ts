import { errorWording, explainCode } from "./errors";
import { t } from "./translate";

const timeoutMs = 15_000;

/** A failed request. The status is 0 if the node did not answer. */
export class ApiError extends Error {
  constructor(
    readonly status: number,
    message: string,
    readonly code?: string,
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
  const problem: { code?: string; detail?: string } | null = isProblem ? await readBody(response) : null;
  throw new ApiError(response.status, explainProblem(response, problem ?? {}), problem?.code);
}

function explainProblem({ status, statusText }: Response, { code, detail }: { code?: string; detail?: string }) {
  if (!errorWording.isPlain()) return detail ?? t("The response was {answer}.", { answer: `${status} ${statusText}` });
  return code ? explainCode(code) : t("The network answered with the error {status}.", { status: String(status) });
}

/** The connection may break after the headers, and a Wi-Fi's sign-in page may answer in the node's place. */
export function readBody(response: Response) {
  return response.json().catch(() => {
    throw new ApiError(0, t("The node’s response could not be read."));
  });
}

export const hasStatus = (error: unknown, ...statuses: number[]) =>
  error instanceof ApiError && statuses.includes(error.status);
