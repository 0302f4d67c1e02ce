//go:build packages

package packaging

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/internal/testing/process"
)

func TestChartScalesOnlyWhenItCan(t *testing.T) {
	const values = "image.repository=anabranch,config.kafka.brokers={kafka:9092},"
	for more, want := range map[string]bool{"image.tag=v0.0.1": false, "image.tag=mine,scale=true": true, "scale=false": false, "replicas=0": false} {
		objects := templateChart(t, values+more, "--is-upgrade")
		_, grows := objects["Job/grow"]
		_, shrinks := objects["Job/shrink"]
		if grows != want || shrinks != want {
			t.Errorf("with %s: grows = %t, shrinks = %t; want %t", more, grows, shrinks, want)
		}
	}
	if pod := fmt.Sprint(templateChart(t, values+"image.tag=v0.0.1")["StatefulSet/shop"]); strings.Contains(pod, "ZONE") {
		t.Errorf("an older image is given a setting that it does not know: %s", pod)
	}
}

// Kubernetes refuses to change a Job, and GitOps tools report a change whenever a name differs.
func TestChartNamesJobsByTheirContent(t *testing.T) {
	const values = "image.repository=anabranch,config.kafka.brokers={kafka:9092},scale=true,"
	first := templateChart(t, values+"replicas=3")
	for more, wantSame := range map[string]bool{
		"replicas=3": true, "config.log.level=debug": true,
		"replicas=5": false, "image.tag=other": false, "tls=true": false, "secret=other": false, "nodeSelector.disk=ssd": false,
	} {
		second := templateChart(t, values+more)
		for _, job := range []string{"Job/init", "Job/grow", "Job/shrink"} {
			if a, b := first[job].Metadata.Name, second[job].Metadata.Name; (a == b) != wantSame {
				t.Errorf("with %s, %q becomes %q; want the same name: %t", more, a, b, wantSame)
			}
		}
	}
}

// release does to a kubelet's pods what Helm and the StatefulSet's controller would.
type release struct {
	kubelet
	values    string
	api, peer int
	pods      []*process.Process
	volumes   map[int]command // a pod's chroot, which outlives it like its claim
}

func (r *release) render(t *testing.T, replicas int) {
	secret := r.objects["Secret/shop"]
	r.objects = templateChart(t, fmt.Sprint(r.values, ",replicas=", replicas), "--is-upgrade")
	r.objects["Secret/shop"] = secret
}

func (r *release) startJob(t *testing.T, name string, flags ...string) *process.Process {
	spec := r.objects["Job/"+name].Spec.Template.Spec
	program, _ := r.createPod(t, name, spec)
	return program.startProcess(t, append(spec.Containers[0].Args, flags...)...)
}

func (r *release) runJob(t *testing.T, name string, wantCode int, text string, flags ...string) {
	t.Helper()
	job := r.startJob(t, name, flags...)
	if code := job.AwaitExit(); code != wantCode {
		t.Fatalf("job %s = %d; want %d:\n%s", name, code, wantCode, job.Output())
	}
	wantText(t, job.Output(), text)
}

func (r *release) startPod(t *testing.T, i int) *process.Process {
	spec := r.objects["StatefulSet/shop"].Spec.Template.Spec
	if r.volumes[i] == nil {
		r.zone = fmt.Sprint("zone-", i%3)
		r.volumes[i], _ = r.createPod(t, fmt.Sprint("shop-", i), spec,
			fmt.Sprintf("ANABRANCH_NODE_HTTP=127.0.0.%d:%d", i+2, r.api), fmt.Sprintf("ANABRANCH_NODE_PEER=127.0.0.%d:%d", i+2, r.peer))
	}
	return r.volumes[i].startProcess(t, spec.Containers[0].Args...)
}

func (r *release) startPods(t *testing.T) {
	for i := len(r.pods); i < r.objects["StatefulSet/shop"].Spec.Replicas; i++ {
		r.pods = append(r.pods, r.startPod(t, i))
		r.pods[i].AwaitOutput(`"msg":"serving"`)
	}
}

// awaitReplicas waits until the nodes, all in their zones, hold so many replicas and none is left to move.
func (r *release) awaitReplicas(t *testing.T, want int) {
	t.Helper()
	process.WaitUntil(t, process.Timeout, fmt.Sprint(want, " replicas"), func() bool {
		var s clusterapi.ClusterBody
		status := r.volumes[0].startProcess(t, "cluster", "status", "-o", "json")
		if status.AwaitExit() != 0 {
			return false
		}
		checkError(t, json.Unmarshal([]byte(status.Output()), &s))
		held := 0
		for i, n := range s.Nodes {
			if held += len(n.Groups); n.Zone != fmt.Sprint("zone-", i%3) || len(n.Groups) == 0 {
				return false
			}
		}
		return held == want && (s.Layout == nil || s.Layout.MovesLeft == 0)
	})
}

// scaleCluster goes from three nodes to five, back to three, and to four over an old volume.
func scaleCluster(t *testing.T, built image, factor string) {
	outside := command{built.root + built.Entrypoint[0]}
	r := release{kubelet: kubelet{image: built}, api: process.FreePort(t), peer: process.FreePort(t), volumes: map[int]command{}}
	r.values = fmt.Sprintf("image.repository=anabranch,config.kafka.brokers={%s},ports.http=%d,ports.peer=%d,config.cluster.groups=2,config.cluster.replication_factor=%s",
		startKafka(t, outside), r.api, r.peer, factor)
	for i := range 5 {
		r.hosts += fmt.Sprintf("127.0.0.%d shop-%d.shop-nodes.east.svc\n", i+2, i)
	}
	r.objects = map[string]object{"Secret/shop": {Data: createSecret(t, outside, []string{"shop-0=shop-0"})}}
	r.render(t, 3)
	r.startPods(t)
	r.runJob(t, "grow", 1, "lists no members", "--wait=0s")
	r.runJob(t, "init", 0, "formed of 3 nodes")

	r.render(t, 5)
	r.runJob(t, "shrink", 0, "the cluster has 3 nodes")
	r.startPods(t)
	r.runJob(t, "init", 0, "formed of 3 nodes")
	r.runJob(t, "grow", 0, "the cluster has 5 nodes")
	r.awaitReplicas(t, map[string]int{"all": 10, "3": 6}[factor])

	if factor != "all" {
		r.render(t, 2)
		r.runJob(t, "shrink", 1, "lower cluster.replication_factor first")
	}
	r.render(t, 3)
	wantText(t, r.objects["Job/shrink"].Metadata.Annotations["helm.sh/hook"], "pre-upgrade", "pre-rollback")
	r.runJob(t, "grow", 1, "node shop-3 is still a member")
	r.runJob(t, "shrink", 0, "the cluster has 3 nodes")
	for _, pod := range r.pods[3:] {
		pod.AwaitExit()
	}
	r.pods = r.pods[:3]
	r.awaitReplicas(t, 6)

	r.render(t, 4)
	r.startPod(t, 3).AwaitExit()
	r.runJob(t, "grow", 1, "kubectl delete pvc/data-shop-3 pod/shop-3", "--wait=0s")
	delete(r.volumes, 3)
	r.startPods(t)
	r.runJob(t, "grow", 0, "the cluster has 4 nodes")

	stopProcess(t, r.pods[1])
	r.render(t, 3)
	r.runJob(t, "shrink", 1, "node shop-1 must remain in the cluster but is unreachable", "--wait=0s")
}
