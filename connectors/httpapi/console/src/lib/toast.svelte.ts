import { toError } from "./api";
import { formatSentence } from "./format";

/** What came of the last action. */
export const toast = $state({ text: "", failed: false });

/** Runs an action, and shows the sentence that it returns, or its error. */
export async function reportOutcome(action: () => Promise<string>) {
  try {
    Object.assign(toast, { text: await action(), failed: false });
  } catch (error) {
    Object.assign(toast, { text: formatSentence(toError(error).message), failed: true });
  }
}
