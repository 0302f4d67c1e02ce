//go:build packages

package packaging

import (
	"encoding/json"
	"fmt"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/internal/testing/process"
)

// The chart meets Kubernetes' own API server and controllers, and its pods run the real program.
func TestChartOnKubernetes(t *testing.T) {
	plane := startControlPlane(t)
	for namespace, run := range map[string]func(*testing.T, *installation){
		"apply": scaleByApply, "phases": scaleInPhases, "helm": scaleByHelm,
	} {
		t.Run(namespace, func(t *testing.T) {
			t.Parallel()
			in := newInstallation(t, plane, namespace)
			run(t, in)
			wantText(t, in.findPod("shop-0").program.runProcess(t, "get", "order", "W-1", "-o", "json"), `"state": "decided"`, "sanlitun")
		})
	}
}

func scaleByApply(t *testing.T, in *installation) {
	apply := func(replicas int, flags ...string) {
		in.runTool(t, in.plane.kubectl, "apply", "-f", in.renderFile(t, replicas, flags...))
		in.awaitMembers(t, replicas)
	}
	// As the manual says, a return to earlier values starts their Jobs only once the finished ones have expired.
	awaitExpiredJobs := func() {
		in.awaitCondition(t, "the Jobs expire", func() bool { return len(in.listJobs(t)) == 0 })
	}
	apply(3)
	in.placeOrder(t)
	apply(3)
	apply(5)
	// The pods stop at once, so a group must not lose two of its three.
	apply(4)
	awaitExpiredJobs()
	apply(3, "--no-hooks")

	in.runTool(t, in.kubectl, "delete", "pvc", "data-shop-3", "data-shop-4")
	awaitExpiredJobs()
	apply(5)
	apply(5, "--set=image.tag=other,scale=true")

	in.runTool(t, in.kubectl, "apply", "-f", in.renderFile(t, 0))
	in.awaitCondition(t, "all pods stop", func() bool { return len(in.running) == 0 })
	apply(5)

	// A step that is too large is repaired as the manual says.
	in.runTool(t, in.kubectl, "apply", "-f", in.renderFile(t, 3))
	in.awaitCondition(t, "two pods stop", func() bool { return in.findPod("shop-3") == nil && in.findPod("shop-4") == nil })
	in.runTool(t, in.kubectl, "apply", "-f", in.renderFile(t, 5))
	in.runTool(t, in.findPod("shop-0").program, "cluster", "scale", "shop", "3", "--remove")
	in.runTool(t, in.kubectl, "delete", "jobs", "-l", "app.kubernetes.io/instance=shop")
	apply(3)
}

// scaleInPhases follows Argo CD's rules for the chart's annotations: hooks are made anew at each
// sync, and that of PreSync must succeed before anything else is applied. It applies on the server's side, as Flux does.
func scaleInPhases(t *testing.T, in *installation) {
	sync := func(replicas int) {
		file := in.renderFile(t, replicas)
		hook := decodeObjects(t, readFile(t, file))["Job/shrink"].Metadata
		wantText(t, hook.Annotations["argocd.argoproj.io/hook"], "PreSync")
		in.runTool(t, in.kubectl, "delete", "jobs", "--all")
		in.runTool(t, in.kubectl, "apply", "--server-side", "-f", file, "-l", "app.kubernetes.io/component=shrink")
		in.runTool(t, in.kubectl, "wait", "--for=condition=complete", "--timeout=4m", "job/"+hook.Name)
		if in.findPod(fmt.Sprint("shop-", replicas)) != nil {
			in.awaitCondition(t, "the nodes are out before their pods stop", func() bool { return in.hasMembers(t, replicas) })
		}
		in.runTool(t, in.kubectl, "apply", "--server-side", "-f", file)
		in.awaitMembers(t, replicas)
	}
	sync(3)
	in.placeOrder(t)
	sync(5)
	sync(3)
}

func scaleByHelm(t *testing.T, in *installation) {
	wait := []string{"--wait", "--wait-for-jobs", "--namespace", in.namespace}
	upgrade := func(replicas int) {
		in.runTool(t, in.plane.helm.appendArgs("upgrade", "--install").appendArgs(in.listChartArgs(t, replicas)...), wait...)
		in.awaitMembers(t, replicas)
	}
	upgrade(3)
	if jobs := in.kubectl.runProcess(t, "get", "jobs", "-o", "yaml"); strings.Contains(jobs, "ttlSecondsAfterFinished") {
		t.Errorf("a Job may expire while Helm waits for it:\n%s", jobs)
	}
	in.placeOrder(t)
	upgrade(5)
	upgrade(3)
	in.runTool(t, in.kubectl, "delete", "pvc", "data-shop-3", "data-shop-4")
	upgrade(5)
	in.runTool(t, in.plane.helm.appendArgs("rollback", "shop", "1"), wait...)
	in.awaitMembers(t, 3)
}

// installation is a namespace with the release shop.
type installation struct {
	podRunner
	kubectl command
	values  string
}

func newInstallation(t *testing.T, plane *controlPlane, namespace string) *installation {
	built := image{root: t.TempDir(), User: "65532:65532", Entrypoint: []string{"/usr/bin/anabranch"}}
	runCommand(t, "cp", "-a", dist+"/image/"+runtime.GOARCH+"/.", built.root)
	outside := command{built.root + built.Entrypoint[0]}
	secret := object{Data: createSecret(t, outside, []string{"shop-0=shop-0"})}
	in := &installation{kubectl: plane.kubectl.appendArgs("--namespace", namespace)}
	in.podRunner = podRunner{
		kubelet: kubelet{image: built, objects: map[string]object{"Secret/shop": secret}},
		plane:   plane, namespace: namespace, api: process.FreePort(t), peer: process.FreePort(t),
		running: map[string]*runningPod{}, claims: map[string]string{},
	}
	in.values = fmt.Sprintf("image.repository=anabranch,config.kafka.brokers={%s},ports.http=%d,ports.peer=%d,"+
		"config.cluster.groups=2,config.cluster.replication_factor=3,config.limits.hot_memory=128MiB", startKafka(t, outside), in.api, in.peer)
	plane.kubectl.runProcess(t, "create", "namespace", namespace)
	t.Cleanup(func() {
		if t.Failed() {
			for _, p := range in.running {
				t.Logf("%s:\n%s", p.name, p.process.Output())
			}
		}
	})
	return in
}

func (in *installation) listChartArgs(t *testing.T, replicas int) []string {
	return []string{"shop", findFiles(t, "*.tgz")[0], "--namespace", in.namespace, "--set", fmt.Sprint(in.values, ",replicas=", replicas)}
}

func (in *installation) renderFile(t *testing.T, replicas int, flags ...string) string {
	file := t.TempDir() + "/rendered.yaml"
	writeFile(t, file, in.plane.helm.appendArgs("template").appendArgs(in.listChartArgs(t, replicas)...).runProcess(t, flags...), 0o644)
	return file
}

// awaitCondition keeps the pods running until a condition holds.
func (in *installation) awaitCondition(t *testing.T, what string, holds func() bool) {
	t.Helper()
	process.WaitUntil(t, 5*time.Minute, what, func() bool {
		in.syncPods(t)
		return holds()
	})
}

// runTool runs a command that may wait for pods.
func (in *installation) runTool(t *testing.T, tool command, args ...string) {
	t.Helper()
	p := tool.startProcess(t, args...)
	in.awaitCondition(t, fmt.Sprint(tool, args), func() bool { return hasEnded(p) })
	if code := p.AwaitExit(); code != 0 {
		t.Fatalf("%v = %d:\n%s", tool.appendArgs(args...), code, p.Output())
	}
}

type job struct{ Status struct{ Succeeded int } }

func (in *installation) listJobs(t *testing.T) []job {
	var list struct{ Items []job }
	in.plane.callAPI(t, http.MethodGet, "/apis/batch/v1/namespaces/"+in.namespace+"/jobs", "", &list)
	return list.Items
}

// awaitMembers waits until all Jobs have succeeded, and the pods are the members of a healthy cluster.
func (in *installation) awaitMembers(t *testing.T, want int) {
	t.Helper()
	in.awaitCondition(t, fmt.Sprint(want, " members"), func() bool {
		unfinished := slices.ContainsFunc(in.listJobs(t), func(j job) bool { return j.Status.Succeeded == 0 })
		return !unfinished && len(in.running) == want && in.hasMembers(t, want)
	})
	t.Logf("the cluster has %d members", want)
}

func (in *installation) hasMembers(t *testing.T, want int) bool {
	status := in.findPod("shop-0").program.startProcess(t, "cluster", "status", "-o", "json")
	if status.AwaitExit() != 0 {
		return false
	}
	var s clusterapi.ClusterBody
	checkError(t, json.Unmarshal([]byte(status.Stdout()), &s))
	unsettled := slices.ContainsFunc(s.Nodes, func(n clusterapi.NodeBody) bool { return n.State != "member" || len(n.Groups) == 0 })
	return len(s.Nodes) == want && !unsettled && s.Layout.MovesLeft == 0
}

func (in *installation) placeOrder(t *testing.T) {
	first, token := in.findPod("shop-0"), strings.TrimSpace(in.objects["Secret/shop"].Data["tokens"])
	decideOrder(t, http.DefaultClient, fmt.Sprintf("http://%s:%d", findAddress(first.name), in.api), token, first.program, first.root)
}
