import ActivityIcon from "@lucide/svelte/icons/activity";
import BellIcon from "@lucide/svelte/icons/bell";
import ChartBarIcon from "@lucide/svelte/icons/chart-bar";
import ChartPieIcon from "@lucide/svelte/icons/chart-pie";
import ClipboardCheckIcon from "@lucide/svelte/icons/clipboard-check";
import HeadsetIcon from "@lucide/svelte/icons/headset";
import IdCardIcon from "@lucide/svelte/icons/id-card";
import InboxIcon from "@lucide/svelte/icons/inbox";
import LightbulbIcon from "@lucide/svelte/icons/lightbulb";
import MailWarningIcon from "@lucide/svelte/icons/mail-warning";
import MegaphoneIcon from "@lucide/svelte/icons/megaphone";
import PackageIcon from "@lucide/svelte/icons/package";
import ScaleIcon from "@lucide/svelte/icons/scale";
import ServerIcon from "@lucide/svelte/icons/server";
import ShoppingBagIcon from "@lucide/svelte/icons/shopping-bag";
import StoreIcon from "@lucide/svelte/icons/store";
import TargetIcon from "@lucide/svelte/icons/target";
import TicketIcon from "@lucide/svelte/icons/ticket";
import UsersIcon from "@lucide/svelte/icons/users";
import type { Component } from "svelte";
import type { Path } from "$lib/api";
import { session } from "$lib/session.svelte";
import { t } from "$lib/translate";
import AlertPage from "../pages/alerts/AlertPage.svelte";
import AlertsPage from "../pages/alerts/AlertsPage.svelte";
import ProposalsPage from "../pages/alerts/ProposalsPage.svelte";
import CampaignPage from "../pages/campaigns/CampaignPage.svelte";
import CampaignsPage from "../pages/campaigns/CampaignsPage.svelte";
import ClusterPage from "../pages/cluster/ClusterPage.svelte";
import CustomerPage from "../pages/customers/CustomerPage.svelte";
import CustomersPage from "../pages/customers/CustomersPage.svelte";
import LetterPage from "../pages/letters/LetterPage.svelte";
import LettersPage from "../pages/letters/LettersPage.svelte";
import LivePage from "../pages/live/LivePage.svelte";
import { mayReadOffers } from "../pages/marketing/offers.svelte";
import OffersPage from "../pages/marketing/OffersPage.svelte";
import RulesPage from "../pages/marketing/RulesPage.svelte";
import SegmentsPage from "../pages/marketing/SegmentsPage.svelte";
import DecisionPage from "../pages/orders/DecisionPage.svelte";
import OrderPage from "../pages/orders/OrderPage.svelte";
import OrdersPage from "../pages/orders/OrdersPage.svelte";
import QuotePage from "../pages/orders/QuotePage.svelte";
import ReceiptsPage from "../pages/orders/ReceiptsPage.svelte";
import PoliciesPage from "../pages/policies/PoliciesPage.svelte";
import PolicyPage from "../pages/policies/PolicyPage.svelte";
import ReportPage from "../pages/reports/ReportPage.svelte";
import ReportsPage from "../pages/reports/ReportsPage.svelte";
import AgentPage from "../pages/service/AgentPage.svelte";
import ContactPage from "../pages/service/ContactPage.svelte";
import InboxPage from "../pages/service/InboxPage.svelte";
import ServicePage from "../pages/service/ServicePage.svelte";
import EmployeePage from "../pages/staff/EmployeePage.svelte";
import StaffPage from "../pages/staff/StaffPage.svelte";
import CountPage from "../pages/stock/CountPage.svelte";
import ItemPage from "../pages/stock/ItemPage.svelte";
import PlacePage from "../pages/stock/PlacePage.svelte";
import PlacesPage from "../pages/stock/PlacesPage.svelte";
import StockPage from "../pages/stock/StockPage.svelte";
import CardPage from "../pages/store/CardPage.svelte";
import StorePage from "../pages/store/StorePage.svelte";

export interface Section {
  /** The first part of its address. */
  name: string;
  title: string;
  /** It is offered to tokens that may read this. */
  needs: Path;
  /** The method of that, unless it is GET. */
  method?: "post";
  /** Hides it from a token that may read that, but has no use for it. */
  isUseful?: () => boolean;
  /** Its heading in the menu. A section without one is reached from the section that it is `under`. */
  group?: string;
  under?: string;
  Symbol?: Component<{ size: number }>;
  Overview?: Component;
  Detail?: Component<{ id: string }>;
}

const sections: Section[] = [
  {
    name: "live",
    title: t("Live"),
    needs: "/v1/locations",
    group: t("Shop"),
    Symbol: ActivityIcon,
    Overview: LivePage,
  },
  {
    name: "store",
    title: t("Store"),
    needs: "/v1/guide/orders",
    group: t("Shop"),
    Symbol: ClipboardCheckIcon,
    Overview: StorePage,
    Detail: CardPage,
  },
  {
    name: "orders",
    title: t("Orders"),
    needs: "/v1/orders",
    group: t("Shop"),
    Symbol: ShoppingBagIcon,
    Overview: OrdersPage,
    Detail: OrderPage,
  },
  {
    name: "stock",
    title: t("Stock"),
    needs: "/v1/stock",
    group: t("Shop"),
    Symbol: PackageIcon,
    Overview: StockPage,
    Detail: ItemPage,
  },
  {
    name: "places",
    title: t("Locations"),
    needs: "/v1/locations",
    group: t("Shop"),
    Symbol: StoreIcon,
    Overview: PlacesPage,
    Detail: PlacePage,
  },
  {
    name: "customers",
    title: t("Customers"),
    needs: "/v1/customers",
    group: t("Shop"),
    Symbol: UsersIcon,
    Overview: CustomersPage,
    Detail: CustomerPage,
  },
  {
    name: "reports",
    title: t("Reports"),
    needs: "/v1/reports/{measure}",
    group: t("Shop"),
    Symbol: ChartBarIcon,
    Overview: ReportsPage,
    Detail: ReportPage,
  },
  {
    name: "alerts",
    title: t("Alerts"),
    needs: "/v1/alerts",
    group: t("Work"),
    Symbol: BellIcon,
    Overview: AlertsPage,
    Detail: AlertPage,
  },
  {
    name: "proposals",
    title: t("Proposals"),
    needs: "/v1/proposals",
    group: t("Work"),
    Symbol: LightbulbIcon,
    Overview: ProposalsPage,
  },
  {
    name: "inbox",
    title: t("My contacts"),
    needs: "/v1/service/work",
    // An agent without a staff id is told there what their token lacks.
    isUseful: () => Boolean(session.caller?.staff || session.caller?.roles?.includes("agent")),
    group: t("Work"),
    Symbol: InboxIcon,
    Overview: InboxPage,
    Detail: ContactPage,
  },
  {
    name: "service",
    title: t("Service"),
    needs: "/v1/service",
    group: t("Work"),
    Symbol: HeadsetIcon,
    Overview: ServicePage,
    Detail: ContactPage,
  },
  {
    name: "staff",
    title: t("Staff"),
    needs: "/v1/staff",
    group: t("Work"),
    Symbol: IdCardIcon,
    Overview: StaffPage,
    Detail: EmployeePage,
  },
  {
    name: "campaigns",
    title: t("Campaigns"),
    needs: "/v1/campaigns",
    group: t("Work"),
    Symbol: TicketIcon,
    Overview: CampaignsPage,
    Detail: CampaignPage,
  },
  {
    name: "segments",
    title: t("Segments"),
    needs: "/v1/condition-terms",
    group: t("Work"),
    Symbol: ChartPieIcon,
    Overview: SegmentsPage,
  },
  {
    name: "rules",
    title: t("Action rules"),
    needs: "/v1/condition-terms",
    group: t("Work"),
    Symbol: MegaphoneIcon,
    Overview: RulesPage,
  },
  {
    name: "offers",
    title: t("Offer results"),
    needs: "/v1/reports/{measure}",
    isUseful: mayReadOffers,
    group: t("Work"),
    Symbol: TargetIcon,
    Overview: OffersPage,
    Detail: OffersPage,
  },
  {
    name: "cluster",
    title: t("Cluster"),
    needs: "/v1/cluster",
    group: t("System"),
    Symbol: ServerIcon,
    Overview: ClusterPage,
  },
  {
    name: "dead-letters",
    title: t("Dead letters"),
    needs: "/v1/dead-letters",
    group: t("System"),
    Symbol: MailWarningIcon,
    Overview: LettersPage,
    Detail: LetterPage,
  },
  {
    name: "policies",
    title: t("Policies"),
    needs: "/v1/policies",
    group: t("System"),
    Symbol: ScaleIcon,
    Overview: PoliciesPage,
    Detail: PolicyPage,
  },
  { name: "quote", title: t("Try a quote"), needs: "/v1/quotes", method: "post", under: "orders", Overview: QuotePage },
  {
    name: "receipts",
    title: t("POS receipts"),
    needs: "/v1/sales",
    under: "orders",
    Overview: ReceiptsPage,
    Detail: ReceiptsPage,
  },
  { name: "decisions", title: t("Decisions"), needs: "/v1/decisions", under: "orders", Detail: DecisionPage },
  { name: "counts", title: t("Counts"), needs: "/v1/counts", under: "stock", Detail: CountPage },
  { name: "agents", title: t("Agents"), needs: "/v1/agents/{id}", under: "service", Detail: AgentPage },
];

const ofEveryTopology = ["cluster", "dead-letters"];

/** The menu of each job role, which begins with the page on which its token lands. */
const jobMenus: Record<string, string[]> = {
  guide: ["store", "orders", "stock"],
  marketer: ["campaigns", "segments", "rules", "offers", "reports"],
  agent: ["inbox"],
  supervisor: ["service", "inbox"],
};

/** Leaves a token that has only job roles the menu of its jobs. Links still lead to the other pages that it may read. */
function fitToJobs(allowed: Section[]): Section[] {
  const roles = session.caller?.roles ?? [];
  const menu = roles.flatMap((role) => jobMenus[role] ?? []);
  const hasOnlyJobs = roles.every((role) => role in jobMenus);
  const fitted = allowed.map((each) =>
    hasOnlyJobs && !menu.includes(each.name) ? { ...each, group: undefined } : each,
  );
  // The first page takes its group along, or else that heading would come twice.
  const first = fitted.find((each) => each.name === menu[0]);
  const rank = (each: Section) => Number(each === first) + Number(each.group === first?.group);
  return first ? fitted.toSorted((a, b) => rank(b) - rank(a)) : fitted;
}

export function listSections(): Section[] {
  const allowed = sections.filter(
    ({ name, needs, method }) => session.allows(needs, method) && (session.isRetail || ofEveryTopology.includes(name)),
  );
  return fitToJobs(allowed.filter(({ isUseful }) => isUseful?.() ?? true));
}
