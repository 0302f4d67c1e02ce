package cli

import (
	"strings"
	"testing"
)

func TestMisspeltVariable(t *testing.T) {
	for variable := range strings.FieldsSeq(`LOG_LEVEL=warn TOPICS_TOTALS=s QUIET=true DATA=d SERVICE_HOST=h SERVICE_PORT_HTTP=1
PORT=tcp://h:1 KAFKA_PORT=tcp://h:1 PEERS_PORT=tcp://h:1 PORT_8470_TCP_ADDR=h LOG_LEVL=secret TOPICS_TOTAL=s`) {
		name, value, _ := strings.Cut(variable, "=")
		t.Setenv("ANABRANCH_"+name, value)
	}
	const want = `anabranch: warning: ANABRANCH_LOG_LEVL is not a setting and is ignored; did you mean ANABRANCH_LOG_LEVEL?
anabranch: warning: ANABRANCH_TOPICS_TOTAL is not a setting and is ignored; did you mean ANABRANCH_TOPICS_TOTALS?
`
	if code, _, errs := run(t, "version"); code != 0 || errs != want {
		t.Errorf("version = %d: %s", code, errs)
	}
	for args, fault := range map[string]string{"serve": "--config is missing", "dev --nodes 2": "--nodes is 2"} {
		if _, _, errs := run(t, strings.Fields(args)...); !strings.HasPrefix(errs, want+"anabranch: "+fault) {
			t.Errorf("%s: %s", args, errs)
		}
	}
}
