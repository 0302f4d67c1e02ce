package ingest

import "anabranch.dev/engine/node/internal/rpc"

// The calls that this package answers. Released builds use these names, so they never change.
const (
	callTopics    = "topics"
	callOpened    = "opened"
	callSetTopics = "set_topics"
	callUseTopics = "use_topics"

	callKafkaCluster = "kafka_cluster"
	callSwitchOutput = "switch_output"
	callResumeInputs = "resume_inputs"
	callReadBinlog   = "read_binlog"

	// Only a cluster in which some node lacks some group makes this one.
	callSummary = "summary"
)

// Handlers returns the calls that this package answers.
func Handlers(tp *Topics, sm *Summaries, op *OpenPartitions, te *TopicEditor, sw *Switcher) rpc.Handlers {
	return rpc.Handlers{
		callTopics:    rpc.NewHandler(tp.serveList),
		callSummary:   rpc.NewHandler(sm.serveSummary),
		callOpened:    rpc.NewHandler(op.serveOpened),
		callSetTopics: rpc.NewHandler(te.serveSetList),
		callUseTopics: rpc.NewHandler(rpc.WithEmptyAnswer(te.serveUseList)),

		callKafkaCluster: rpc.NewHandler(sw.serveCluster),
		callSwitchOutput: rpc.NewHandler(sw.outputs.serveOutput),
		callResumeInputs: rpc.NewHandler(rpc.WithEmptyAnswer(sw.inputs.serveResume)),
		callReadBinlog:   rpc.NewHandler(sw.inputs.serveBinlog),
	}
}
