// Sends an event, places orders and pages through them, with types from openapi-typescript.
// Usage: node shop.js URL
import assert from "node:assert/strict";
import createClient from "openapi-fetch";
import type { components, paths } from "./openapi.js";

const client = createClient<paths>({ baseUrl: process.argv[2] });
const sku = "ts-coat";
const numbers = ["ts-1", "ts-2", "ts-3"];

async function countStock() {
  const { data, error } = await client.POST("/v1/events", {
    body: { type: "stock.counted", id: "ts-count", sku, location: "depot", quantity: 10 },
  });
  assert.equal(data?.outcome, "applied", error?.detail);
}

async function countStockWithoutType() {
  // @ts-expect-error The types demand the event's type, as the node does.
  const { data } = await client.POST("/v1/events", { body: { id: "ts-untyped", sku, location: "depot", quantity: 1 } });
  assert.notEqual(data?.outcome, "applied");
}

function buildOrder(order: string): components["schemas"]["order.placed"] {
  return { order, channel: "own_online", currency: "EUR", lines: [{ line: 1, sku, quantity: 1, unit_price: "99.00" }] };
}

async function placeOrder(order: string) {
  const { data, error } = await client.POST("/v1/orders", {
    params: { header: { "Idempotency-Key": order } },
    body: buildOrder(order),
  });
  assert.equal(data?.lines[0]?.outcome, "allocated", error?.detail);
}

async function placeOrderWithoutKey() {
  // @ts-expect-error The types demand the header, as the node does.
  const { error, response } = await client.POST("/v1/orders", { body: buildOrder("ts-4") });
  assert.equal(response.status, 400);
  assert.equal(error?.code, "idempotency_key_missing");
}

async function listOrders(): Promise<string[][]> {
  const pages: string[][] = [];
  let after: string | undefined;
  do {
    const { data, error } = await client.GET("/v1/orders", { params: { query: { sku: [sku], limit: 2, after } } });
    assert.ok(data, error?.detail);
    pages.push(data.items.map((item) => item.order));
    after = data.next;
  } while (after);
  return pages;
}

await countStock();
await countStockWithoutType();
for (const order of numbers) await placeOrder(order);
await placeOrderWithoutKey();
const pages = await listOrders();
assert.ok(pages.length > 1);
assert.deepEqual(pages.flat().sort(), numbers);
console.log("TypeScript: sent an event, placed orders and listed", pages);
