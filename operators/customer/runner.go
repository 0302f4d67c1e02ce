package customer

import "anabranch.dev/state"

// taskRunner takes the tasks of a large home from its backlog, and gives each to the part that does it.
type taskRunner struct {
	*call
	backlog   *backlog
	publisher *publisher
	inviter   *inviter
	mover     *mover
	announcer *announcer
	eraser    *eraser
	indexer   *indexer
	afterFact *factPublisher
	brands    *brandKeeper
	guard     *consentGuard
	expirer   *expirer
}

// runNextTask runs the next task, of which there must be one.
func (tr *taskRunner) runNextTask() {
	done := tr.runTask(tr.backlog.loadNextTask())
	if done {
		tr.backlog.endTask()
	}
}

// runTask returns false if the task must run again.
func (tr *taskRunner) runTask(t *Task) (done bool) {
	switch t.Kind {
	case taskAlertLarge, taskMerge, taskSplit, taskAssign, taskPropose:
		tr.announcer.runTask(t)
	case taskUnlink, taskKeepContested, taskReassign:
		tr.eraser.runTask(t)
	case taskErase, taskRemove:
		deleted := tr.brands.DeleteRecords(t.Key)
		if deleted {
			return false
		}
		tr.eraser.runTask(t)
	case taskReviewBrands:
		tr.large.NextBrand = tr.brands.ReviewAll(tr.large.NextBrand, brandsPerTask)
		return tr.large.NextBrand == ""
	case taskCopyWithdrawals:
		tr.guard.copyWithdrawals(t.Key, t.Other)
	case taskNoteSplit:
		tr.guard.noteSplit(t.Key, newPastSplit(state.Time(t.Number), t.Customer))
	case taskEndUnlinking:
		tr.guard.endUnlinking(t.Key)
	case taskReviewConsents:
		tr.guard.reviewConsents(t.Key)
	case taskExpire:
		return tr.expirer.runTask(t)
	case taskPublish:
		tr.publisher.publishRegrouped(t.Customer, t.Evidence)
	case taskClearIndex:
		return tr.indexer.clearIndex(t.Key)
	case taskRelabel:
		tr.roster.relabelMember(t.Key, t.Customer)
	case taskStoreSummary:
		tr.roster.storeSummary(t.Summary)
	case taskIndex:
		tr.indexer.indexMember(t.Key)
	case taskInvite:
		tr.inviter.awaitLinked(t.Key, t.Other)
	case taskHandLinks:
		tr.mover.handLinks([]string{t.Key}, t.Other)
	case taskHandMember:
		sent := tr.mover.handRecords(t.Key, t.Other)
		if sent {
			return false
		}
		tr.mover.handMembers([]string{t.Key}, t.Other, t.Last)
	case taskReply:
		tr.inviter.answerInvitation(t.Key, t.Meeting, t.Meeting.Home)
	case taskReact:
		tr.afterFact.reactToFact(t.Key, t.Fact)
	case taskEndPass:
		tr.large.Earliest = tr.c.LogTime() + state.Time(tr.roster.members.Count(tr.c)+tr.roster.links.Count(tr.c))*pausePerRow
	}
	return true
}
