package group

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/topology"
)

// republisher drives a [leader.Republisher] for each state topic, on a goroutine beside the leadership. Reading a
// topic therefore holds up neither decisions nor delivery.
type republisher struct {
	cfg      *Config
	replica  *replica
	lead     *leadLoop
	requests *requests
	reader   *reader

	wake chan struct{} // signalled after a request

	mu       sync.Mutex
	problems map[string]republishProblem // by alias
}

// republishProblem is why a topic's republish cannot continue.
type republishProblem struct {
	message, action string
	since           time.Time
}

const (
	// republishPoll is how late a recreated topic or a new policy is noticed.
	republishPoll = time.Second
	// republishPause is the least time between two steps. A slow step is followed by a pause of republishShare times
	// its own duration, so most decisions meet no step.
	republishPause = 2 * time.Millisecond
	republishShare = 5
	// republishReadRecords is how many records are read between two pauses. At full speed, the reading would take the
	// CPU time of the node and of the broker from decisions.
	republishReadRecords = 256
	// republishWait is how often a step that waits for delivery is tried.
	republishWait = 50 * time.Millisecond
	// republishRetry is the pause after a topic could not be created or read.
	republishRetry = 10 * time.Second
)

// Codes of alarms. They are a contract.
const (
	// Alarm (not critical): A state topic cannot be created or read, so a republish cannot finish. The topic may
	// differ from the state. See docs/reference/topics/state-topics.md#republishing.
	codeRepublishIncomplete = "republish_incomplete"
)

// republishRun is the state of one leadership's republishing.
type republishRun struct {
	*republisher
	kafka    connectors.StateReader
	machines []*leader.Republisher // as the plan's state topics
	topicIDs map[string]string     // of the topics that are on, by Kafka name; "" for a missing topic
	lookedUp time.Time
}

// republishWhileLeading returns when ctx ends, which it does with the leadership.
func (p *republisher) republishWhileLeading(ctx context.Context, sink connectors.Sink) {
	opener, canRead := sink.(connectors.StateReaderOpener)
	if !canRead || len(p.cfg.Core.Plan.StateTopics) == 0 {
		return
	}
	run := &republishRun{republisher: p, topicIDs: map[string]string{}}
	for _, t := range p.cfg.Core.Plan.StateTopics {
		run.machines = append(run.machines, leader.NewRepublisher(t, p.cfg.Core.Sharding(), rand.Text))
		p.setProblem(t, republishProblem{})
	}
	var err error
	for run.kafka, err = opener.OpenStateReader(); err != nil; run.kafka, err = opener.OpenStateReader() {
		p.cfg.Log.Warn("cannot watch the state topics; will retry", "err", err)
		if !wait.Sleep(ctx, republishRetry) {
			return
		}
	}
	defer run.kafka.Close()
	for wait.SleepOrWake(ctx, run.takeSteps(ctx), p.wake) {
	}
}

// takeSteps takes one step for each topic that has work, and returns how long to pause.
func (run *republishRun) takeSteps(ctx context.Context) (pause time.Duration) {
	if time.Since(run.lookedUp) >= republishPoll {
		if !run.isDelivering(ctx) { // the brokers may be those of a mirror that no command has accepted yet
			return republishWait
		}
		if err := run.lookUpTopics(ctx); err != nil {
			run.cfg.Log.Debug("cannot look up the state topics; will retry", "err", err) // an outage has its own alarms
			return republishPoll
		}
	}
	pause = republishPoll
	for i, t := range run.cfg.Core.Plan.StateTopics {
		pause = min(pause, run.takeStep(ctx, t, run.machines[i]))
	}
	return pause
}

func (run *republishRun) isDelivering(ctx context.Context) bool {
	var now leader.DeliveryState
	leads, _ := run.lead.awaitCall(ctx, func(l *leadership) { now = l.machines.Delivery.State() }) // fails only with ctx
	return leads && (now == leader.Ready || now == leader.Sending)
}

func (run *republishRun) lookUpTopics(ctx context.Context) error {
	var names []string
	if _, err := run.replica.readState(func(c *core.Core, _ Store) {
		for _, t := range run.cfg.Core.Plan.StateTopics {
			if core.StateTopicStatusOf(c, t).IsOn { // a broker logs each request for a topic that an ACL hides
				names = append(names, run.cfg.Topics[t.Topic])
			}
		}
	}); err != nil {
		return err
	}
	clear(run.topicIDs)
	if len(names) == 0 {
		return nil
	}
	ids, err := run.kafka.FindTopicIDs(ctx, names)
	if err != nil {
		return err
	}
	for _, name := range names {
		run.topicIDs[name] = ids[name]
	}
	run.lookedUp = time.Now()
	return nil
}

// takeStep returns how long the topic must pause.
func (run *republishRun) takeStep(ctx context.Context, t *topology.StateTopic, machine *leader.Republisher) time.Duration {
	if left := republishRetry - time.Since(run.findProblem(t).since); left > 0 {
		return left
	}
	name := run.cfg.Topics[t.Topic]
	topicID, wasLookedUp := run.topicIDs[name]
	if wasLookedUp && topicID == "" {
		return run.createTopic(ctx, t)
	}
	var action leader.RepublishAction
	if _, err := run.replica.readState(func(c *core.Core, _ Store) { action = machine.NextAction(c, topicID) }); err != nil {
		return republishPoll // the replica is stopping, which ends the leadership
	}
	switch action.Kind {
	case leader.RepublishWait:
		return republishWait
	case leader.RepublishRead:
		return run.readTopic(ctx, t, machine)
	case leader.RepublishPropose:
		run.setProblem(t, republishProblem{})
		return run.proposeStep(ctx, action.Control, machine)
	}
	run.setProblem(t, republishProblem{})
	return republishPoll
}

// createTopic does not wait for the topic's next record, which would also create it, because none may come.
func (run *republishRun) createTopic(ctx context.Context, t *topology.StateTopic) time.Duration {
	name := run.cfg.Topics[t.Topic]
	if err := run.kafka.CreateTopic(ctx, name); err != nil && ctx.Err() == nil {
		run.setProblem(t, republishProblem{since: time.Now(), message: fmt.Sprintf("%s cannot be republished: %v", name, err),
			action: "create the topic with cleanup.policy=compact, and grant the ACLs (docs/operate/kafka.md, Rights)"})
	}
	return republishPoll
}

func (run *republishRun) proposeStep(ctx context.Context, step *core.Control, machine *leader.Republisher) time.Duration {
	began := time.Now()
	reply, err := run.requests.SubmitControl(ctx, *step)
	wasApplied := err == nil && reply.Outcome == core.OutcomeApplied
	machine.FinishControl(wasApplied)
	if !wasApplied {
		run.cfg.Log.Debug("a republish step was not applied; will retry", "code", reply.Code, "err", err)
		return republishPoll
	}
	return max(republishPause, republishShare*time.Since(began))
}

func (run *republishRun) readTopic(ctx context.Context, t *topology.StateTopic, machine *leader.Republisher) time.Duration {
	name := run.cfg.Topics[t.Topic]
	records, resumed := 0, time.Now()
	err := run.kafka.ReadTopic(ctx, name, func(key, value []byte) {
		machine.AddRecord(string(key), value)
		if records++; records%republishReadRecords == 0 {
			wait.Sleep(ctx, republishPause+republishShare*min(time.Since(resumed), republishWait))
			resumed = time.Now()
		}
	})
	machine.FinishRead(err == nil)
	if err == nil || ctx.Err() != nil {
		return 0
	}
	problem := republishProblem{since: time.Now(), action: "check Kafka; the republish continues automatically",
		message: fmt.Sprintf("all records of %s were published again, but stale keys cannot be found: %v", name, err)}
	if refusal, isRefused := errors.AsType[*connectors.RefusedError](err); isRefused {
		problem.action = refusal.Remedy + "; the republish then continues automatically"
	}
	run.setProblem(t, problem)
	return republishRetry
}

func (p *republisher) setProblem(t *topology.StateTopic, problem republishProblem) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.problems[t.Topic] = problem
}

func (p *republisher) findProblem(t *topology.StateTopic) republishProblem {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.problems[t.Topic]
}

// ListRepublishAlarms returns the state topics that this replica cannot create or read, if it leads.
func (p *republisher) ListRepublishAlarms() (list []connectors.Alarm) {
	for _, t := range p.cfg.Core.Plan.StateTopics {
		if problem := p.findProblem(t); problem.message != "" && p.lead.Leading() {
			list = append(list, connectors.Alarm{Code: codeRepublishIncomplete, Message: problem.message, Action: problem.action})
		}
	}
	return list
}

// RequestRepublish starts to republish a state topic. All groups should get the same token, because a shard that
// moves to a group with another token is republished twice.
func (p *republisher) RequestRepublish(ctx context.Context, alias, token string) error {
	topic := p.cfg.Core.Plan.StateTopic(alias)
	if topic == nil {
		return fmt.Errorf("%w: state topic %s", connectors.ErrNotFound, alias)
	}
	request := &core.Republish{Topic: alias, Step: core.RepublishRequest, Token: token}
	reply, err := p.requests.SubmitControl(ctx, core.Control{Kind: core.ControlRepublish, Republish: request})
	if err == nil && reply.Outcome != core.OutcomeApplied {
		err = fmt.Errorf("the request to republish %s was rejected: %s", p.cfg.Topics[alias], reply.Code)
	}
	p.setProblem(topic, republishProblem{}) // its cause may be gone
	notify(p.wake)
	return err
}

// DescribeStateTopics is linearizable.
func (p *republisher) DescribeStateTopics(ctx context.Context) (list []connectors.StateTopicProgress, err error) {
	var obstacle string
	if _, err := p.lead.awaitCall(ctx, func(l *leadership) {
		if d := l.machines.Delivery; d.State() == leader.Stopped {
			obstacle = "delivery to Kafka has stopped: " + d.StateReason() + "; see 'anabranch cluster status'"
		}
	}); err != nil {
		return nil, err
	}
	_, err = p.reader.queryCore(ctx, connectors.Linearizable, func(c *core.Core) error {
		if c.IsPaused() {
			obstacle = "the cluster is paused; the republish continues after the pause"
		}
		for _, t := range p.cfg.Core.Plan.StateTopics {
			progress := leader.MeasureRepublish(c, t, p.cfg.Core.Sharding())
			described := connectors.StateTopicProgress{Topic: p.cfg.Topics[t.Topic], IsOn: progress.IsOn,
				Shards: progress.Shards, Walked: progress.Walked, Finished: progress.Finished}
			if problem := p.findProblem(t); problem.message != "" {
				described.Problem = problem.message + "; " + problem.action
			}
			if progress.IsOn && progress.Finished < progress.Shards {
				described.Problem = cmp.Or(described.Problem, obstacle)
			}
			list = append(list, described)
		}
		return nil
	})
	return list, err
}
