package ingest

import "anabranch.dev/engine/node/internal/rpc"

// The calls that this package answers. Released builds use these names, so they never change.
const (
	callTopics    = "topics"
	callOpened    = "opened"
	callSetTopics = "set_topics"
	callUseTopics = "use_topics"

	// Only a cluster in which some node lacks some group makes this one.
	callSummary = "summary"
)

// Handlers returns the calls that [Topics] answers.
func (tp *Topics) Handlers() rpc.Handlers {
	return rpc.Handlers{
		callTopics: rpc.NewHandler(tp.serveList),
	}
}

// Handlers returns the calls that [Summaries] answers.
func (sm *Summaries) Handlers() rpc.Handlers {
	return rpc.Handlers{
		callSummary: rpc.NewHandler(sm.serveSummary),
	}
}

// Handlers returns the calls that [Inputs] answers.
func (in *Inputs) Handlers() rpc.Handlers {
	return rpc.Handlers{
		callOpened: rpc.NewHandler(in.serveOpenTopics),
	}
}

// Handlers returns the calls that [TopicEditor] answers.
func (te *TopicEditor) Handlers() rpc.Handlers {
	return rpc.Handlers{
		callSetTopics: rpc.NewHandler(te.serveSetList),
		callUseTopics: rpc.NewHandler(rpc.WithEmptyAnswer(te.serveUseList)),
	}
}
