import ActivityIcon from "@lucide/svelte/icons/activity";
import BellIcon from "@lucide/svelte/icons/bell";
import ChartBarIcon from "@lucide/svelte/icons/chart-bar";
import HeadsetIcon from "@lucide/svelte/icons/headset";
import IdCardIcon from "@lucide/svelte/icons/id-card";
import LightbulbIcon from "@lucide/svelte/icons/lightbulb";
import MailWarningIcon from "@lucide/svelte/icons/mail-warning";
import PackageIcon from "@lucide/svelte/icons/package";
import ScaleIcon from "@lucide/svelte/icons/scale";
import ServerIcon from "@lucide/svelte/icons/server";
import ShoppingBagIcon from "@lucide/svelte/icons/shopping-bag";
import StoreIcon from "@lucide/svelte/icons/store";
import TicketIcon from "@lucide/svelte/icons/ticket";
import UsersIcon from "@lucide/svelte/icons/users";
import type { Component } from "svelte";
import type { Path } from "$lib/api";
import { session } from "$lib/session.svelte";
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
import ServicePage from "../pages/service/ServicePage.svelte";
import EmployeePage from "../pages/staff/EmployeePage.svelte";
import StaffPage from "../pages/staff/StaffPage.svelte";
import CountPage from "../pages/stock/CountPage.svelte";
import ItemPage from "../pages/stock/ItemPage.svelte";
import PlacePage from "../pages/stock/PlacePage.svelte";
import PlacesPage from "../pages/stock/PlacesPage.svelte";
import StockPage from "../pages/stock/StockPage.svelte";

export interface Section {
  /** The first part of its address. */
  name: string;
  title: string;
  /** It is offered to tokens that may read this. */
  needs: Path;
  /** The method of that, unless it is GET. */
  method?: "post";
  /** Its heading in the menu. A section without one is reached from the section that it is `under`. */
  group?: string;
  under?: string;
  Symbol?: Component<{ size: number }>;
  Overview?: Component;
  Detail?: Component<{ id: string }>;
}

const sections: Section[] = [
  { name: "live", title: "Live", needs: "/v1/locations", group: "Shop", Symbol: ActivityIcon, Overview: LivePage },
  {
    name: "orders",
    title: "Orders",
    needs: "/v1/orders",
    group: "Shop",
    Symbol: ShoppingBagIcon,
    Overview: OrdersPage,
    Detail: OrderPage,
  },
  {
    name: "stock",
    title: "Stock",
    needs: "/v1/stock",
    group: "Shop",
    Symbol: PackageIcon,
    Overview: StockPage,
    Detail: ItemPage,
  },
  {
    name: "places",
    title: "Places",
    needs: "/v1/locations",
    group: "Shop",
    Symbol: StoreIcon,
    Overview: PlacesPage,
    Detail: PlacePage,
  },
  {
    name: "customers",
    title: "Customers",
    needs: "/v1/customers",
    group: "Shop",
    Symbol: UsersIcon,
    Overview: CustomersPage,
    Detail: CustomerPage,
  },
  {
    name: "reports",
    title: "Reports",
    needs: "/v1/reports/{measure}",
    group: "Shop",
    Symbol: ChartBarIcon,
    Overview: ReportsPage,
    Detail: ReportPage,
  },
  {
    name: "alerts",
    title: "Alerts",
    needs: "/v1/alerts",
    group: "Work",
    Symbol: BellIcon,
    Overview: AlertsPage,
    Detail: AlertPage,
  },
  {
    name: "proposals",
    title: "Proposals",
    needs: "/v1/proposals",
    group: "Work",
    Symbol: LightbulbIcon,
    Overview: ProposalsPage,
  },
  {
    name: "service",
    title: "Service",
    needs: "/v1/service",
    group: "Work",
    Symbol: HeadsetIcon,
    Overview: ServicePage,
    Detail: ContactPage,
  },
  {
    name: "staff",
    title: "Staff",
    needs: "/v1/staff",
    group: "Work",
    Symbol: IdCardIcon,
    Overview: StaffPage,
    Detail: EmployeePage,
  },
  {
    name: "campaigns",
    title: "Campaigns",
    needs: "/v1/campaigns",
    group: "Work",
    Symbol: TicketIcon,
    Overview: CampaignsPage,
    Detail: CampaignPage,
  },
  {
    name: "cluster",
    title: "Cluster",
    needs: "/v1/cluster",
    group: "System",
    Symbol: ServerIcon,
    Overview: ClusterPage,
  },
  {
    name: "dead-letters",
    title: "Dead letters",
    needs: "/v1/dead-letters",
    group: "System",
    Symbol: MailWarningIcon,
    Overview: LettersPage,
    Detail: LetterPage,
  },
  {
    name: "policies",
    title: "Policies",
    needs: "/v1/policies",
    group: "System",
    Symbol: ScaleIcon,
    Overview: PoliciesPage,
    Detail: PolicyPage,
  },
  { name: "quote", title: "Try a quote", needs: "/v1/quotes", method: "post", under: "orders", Overview: QuotePage },
  {
    name: "receipts",
    title: "Till receipts",
    needs: "/v1/sales",
    under: "orders",
    Overview: ReceiptsPage,
    Detail: ReceiptsPage,
  },
  { name: "decisions", title: "Decisions", needs: "/v1/decisions", under: "orders", Detail: DecisionPage },
  { name: "counts", title: "Counts", needs: "/v1/counts", under: "stock", Detail: CountPage },
  { name: "agents", title: "Agents", needs: "/v1/agents/{id}", under: "service", Detail: AgentPage },
];

const ofEveryTopology = ["cluster", "dead-letters"];

export function listSections(): Section[] {
  return sections.filter(
    ({ name, needs, method }) => session.allows(needs, method) && (session.isRetail || ofEveryTopology.includes(name)),
  );
}
