package customer

import (
	"anabranch.dev/operators/customer/brandrecord"
	"anabranch.dev/operators/reference"
)

// assemble gives each part of a view the tables, ports and parts that it uses.
func (v *view) assemble(o *Operator) {
	c := &v.call
	v.policies = homePolicies{table: o.Policies, walks: o.RetentionWalks}
	v.stays = stayIndex{call: c, stays: o.stays}
	v.roster = roster{call: c, stays: &v.stays, members: o.members, links: o.links, summaries: o.summaries}
	v.legacy = legacyRows{call: c, partials: o.partials, goods: o.goods, timeline: o.timeline}
	v.blocks = blockStore{blocks: o.blocks, log: &o.Purchases}
	v.histories = historyStore{
		call: c, legacy: &v.legacy, blocks: &v.blocks, histories: o.histories, packedGoods: o.packedGoods,
	}
	v.totals = runningTotals{call: c, totals: o.totals, evicted: o.evicted}
	v.consents = consentStore{call: c, consents: o.consents, latestConsents: o.latestConsents}
	v.traits = traitStore{call: c, traits: o.traits, latestTraits: o.latestTraits}
	v.ledgers = ledgerStore{call: c, ledgers: o.ledgers}
	v.recipients = recipientStore{call: c, recipients: o.recipients}
	v.profiles = profileReader{
		call: c, histories: &v.histories, totals: &v.totals, consents: &v.consents,
		traits: &v.traits, locations: o.Locations, calibration: o.Calibration, inactivityChecks: o.inactivityChecks,
		catalogue: reference.Catalogue{Products: o.Products, Styles: o.Styles},
	}
	v.states = stateReader{
		call: c, histories: &v.histories, totals: &v.totals, consents: &v.consents, recipients: &v.recipients,
	}
	v.backlog = backlog{call: c, tasks: o.tasks, arrivals: o.arrivals}
	v.forwarder = forwarder{
		call: c, forward: o.Forward, seek: o.Seek, relaySteps: &o.relaySteps, forwardings: o.forwardings, relayQueue: o.relayQueue,
	}
}

// assemble does the same for a txn.
func (tx *txn) assemble(o *Operator) {
	tx.view.assemble(o)
	tx.operator = o
	c := &tx.call
	tx.converter = currencyConverter{
		call: c, histories: &tx.histories, totals: &tx.totals, rateMissing: o.RateMissing,
		ratesTimer: o.ratesTimer, exchangeRates: o.ExchangeRates, conversions: o.conversions,
		currencyUsed: o.CurrencyUsed, unconverted: o.Unconverted,
	}
	tx.journeys = journeyStore{call: c, credit: &o.Credit, locations: o.Locations, staff: o.Staff, journeys: o.journeys}
	tx.brands = brandKeeper{call: c, Keeper: brandrecord.Keeper{
		Store: &o.Brands, Home: &tx.brands, ReviewTimer: o.brandTimer,
		Policies: o.Policies, Products: o.Products, ExchangeRates: o.ExchangeRates,
	}}
	tx.data = memberData{
		call: c, legacy: &tx.legacy, blocks: &tx.blocks, histories: &tx.histories, consents: &tx.consents,
		traits: &tx.traits, converter: &tx.converter, journeys: &tx.journeys, ledgers: &tx.ledgers, brands: &tx.brands,
		recipients: &tx.recipients,
	}

	tx.reporter = reporter{
		call: c, histories: &tx.histories,
		valued: o.Valued, stageMoved: o.StageMoved, counted: o.Counted,
	}
	tx.segments = segmentFollower{
		call: c, consents: &tx.consents, profiles: &tx.profiles, recipients: &tx.recipients,
		reporter: &tx.reporter, segmented: o.Segmented, segmentTimer: o.segmentTimer,
	}
	tx.listings = stateReporter{
		call: c, states: &tx.states, profiles: &tx.profiles, reporter: &tx.reporter, changed: o.StateChanged,
	}
	tx.valuer = valuer{
		call: c, profiles: &tx.profiles,
		inactivityTimer: o.inactivityTimer, inactivityChecks: o.inactivityChecks,
	}
	tx.surveys = surveyRequester{call: c, request: o.RequestSurvey, status: o.Calibration}
	tx.publisher = publisher{
		call: c, profiles: &tx.profiles, journeys: &tx.journeys, surveys: &tx.surveys, reporter: &tx.reporter,
		segments: &tx.segments, valuer: &tx.valuer, requestAction: o.RequestAction, requests: &o.Requests,
		states: &tx.listings, recipients: &tx.recipients,
	}

	tx.linkIndex = linkIndex{call: c, awaited: o.awaited, withdrawn: o.withdrawn}
	tx.inviter = inviter{
		call: c, forwarder: &tx.forwarder, linkIndex: &tx.linkIndex,
		forward: o.Forward, seek: o.Seek, inviteTimer: o.inviteTimer,
	}
	tx.expirer = expirer{
		call: c, backlog: &tx.backlog, data: &tx.data, consents: &tx.consents, histories: &tx.histories,
		brands: &tx.brands, reporter: &tx.reporter, segments: &tx.segments, valuer: &tx.valuer,
		placed: o.Placed, expired: o.Expired, expireIdentifier: o.ExpireIdentifier, expirySteps: &o.expirySteps,
		states: &tx.listings,
	}
	tx.mover = mover{
		call: c, forwarder: &tx.forwarder, data: &tx.data, brands: &tx.brands,
		segments: &tx.segments, valuer: &tx.valuer, placed: o.Placed, handovers: o.HandOver, expirer: &tx.expirer,
	}
	tx.announcer = announcer{
		call: c, backlog: &tx.backlog, reporter: &tx.reporter, segments: &tx.segments, seek: o.Seek, merged: o.Merged,
		split: o.Split, succeeded: o.Succeeded, alert: o.Alert, successions: &o.Successions, ledgers: &tx.ledgers,
		states: &tx.listings,
	}
	tx.regrouper = regrouper{call: c, announcer: &tx.announcer, limits: &o.limits}
	tx.guard = consentGuard{
		call: c, backlog: &tx.backlog, consents: &tx.consents, brands: &tx.brands, seek: o.Seek, alert: o.Alert,
	}
	tx.partitioner = partitioner{
		call: c, guard: &tx.guard, publisher: &tx.publisher, segments: &tx.segments, recipients: &tx.recipients,
		inviter: &tx.inviter, mover: &tx.mover, regrouper: &tx.regrouper, brands: &tx.brands,
	}
	tx.eraser = eraser{
		call: c, backlog: &tx.backlog, journeys: &tx.journeys, guard: &tx.guard, histories: &tx.histories, seek: o.Seek,
		data: &tx.data, reporter: &tx.reporter, segments: &tx.segments, valuer: &tx.valuer,
		linkIndex: &tx.linkIndex, partitioner: &tx.partitioner, placed: o.Placed, erase: o.Erase, erased: o.Erased,
		states: &tx.listings, recipients: &tx.recipients,
	}
	tx.retention = retentionChecker{
		call: c, backlog: &tx.backlog, profiles: &tx.profiles, consents: &tx.consents, traits: &tx.traits,
		partitioner: &tx.partitioner, expirer: &tx.expirer, planWalks: o.PlanRetention, expirySteps: &o.expirySteps,
		scheduler: &tx.scheduler, eraser: &tx.eraser,
	}

	tx.indexer = indexer{
		call: c, stays: &tx.stays, histories: &tx.histories,
		totals: &tx.totals, consents: &tx.consents, traits: &tx.traits, publisher: &tx.publisher,
		tables: []indexTable{o.summaries, o.totals, o.evicted, o.latestConsents, o.latestTraits, o.stays, o.awaited, o.withdrawn},
	}
	tx.passes = passPlanner{
		call: c, backlog: &tx.backlog, linkIndex: &tx.linkIndex, regrouper: &tx.regrouper, brands: &tx.brands,
		guard: &tx.guard,
	}
	tx.afterFact = factPublisher{call: c, backlog: &tx.backlog, publisher: &tx.publisher, passes: &tx.passes}
	tx.runner = taskRunner{
		call: c, backlog: &tx.backlog, publisher: &tx.publisher, inviter: &tx.inviter, brands: &tx.brands, guard: &tx.guard,
		mover: &tx.mover, announcer: &tx.announcer, eraser: &tx.eraser, indexer: &tx.indexer, afterFact: &tx.afterFact,
		expirer: &tx.expirer,
	}
	tx.updater = indexUpdater{
		call: c, backlog: &tx.backlog,
		linkIndex: &tx.linkIndex, regrouper: &tx.regrouper, runner: &tx.runner, brands: &tx.brands,
	}
	tx.inbox = inbox{
		call: c, backlog: &tx.backlog, inviter: &tx.inviter,
		forward: o.Forward, workTimer: o.workTimer, queue: o.inbox,
	}
	tx.scheduler = scheduler{
		call: c, backlog: &tx.backlog, inviter: &tx.inviter,
		indexer: &tx.indexer, passes: &tx.passes, runner: &tx.runner, updater: &tx.updater,
		inbox: &tx.inbox, workTimer: o.workTimer, largeRow: o.large, limits: &o.limits, brands: &tx.brands,
	}

	tx.agents = agentTracker{
		call: c, stays: &tx.stays,
		profiles: &tx.profiles, journeys: &tx.journeys, publisher: &tx.publisher, saleLed: o.SaleLed,
	}
	tx.requests = requestRouter{
		call: c, journeys: &tx.journeys, agents: &tx.agents, recipients: &tx.recipients, requests: &o.Requests,
	}
	tx.linker = linker{
		call: c, linkIndex: &tx.linkIndex, inviter: &tx.inviter, mover: &tx.mover, partitioner: &tx.partitioner,
		passes: &tx.passes, updater: &tx.updater, forward: o.Forward, placed: o.Placed, alert: o.Alert,
	}
	tx.sightings = sightingRecorder{call: c, partitioner: &tx.partitioner, updater: &tx.updater}
	tx.facts = factRecorder{
		call: c, stays: &tx.stays, histories: &tx.histories, totals: &tx.totals, converter: &tx.converter,
		journeys: &tx.journeys, reporter: &tx.reporter, valuer: &tx.valuer, surveys: &tx.surveys,
		publisher: &tx.publisher, afterFact: &tx.afterFact, agents: &tx.agents, sightings: &tx.sightings,
		locations: o.Locations, staff: o.Staff, ledgers: &tx.ledgers, brands: &tx.brands,
	}
	tx.preferences = preferenceRecorder{
		call: c, brands: &tx.brands, consents: &tx.consents, traits: &tx.traits, afterFact: &tx.afterFact,
		sightings: &tx.sightings, guard: &tx.guard, seek: o.Seek,
	}
}
