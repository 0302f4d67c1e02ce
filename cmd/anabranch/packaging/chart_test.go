//go:build packages

package packaging

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"reflect"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"anabranch.dev/internal/testing/process"
)

// object has the fields of Kubernetes' objects that decide whether a cluster forms.
type object struct {
	Kind     string
	Metadata struct {
		Name                string
		Labels, Annotations map[string]string
	}
	Data map[string]string
	Spec struct {
		Replicas                                    int
		ServiceName, PodManagementPolicy, ClusterIP string
		PublishNotReadyAddresses                    bool
		Selector                                    map[string]any
		UpdateStrategy                              struct{ Type string }
		Template                                    struct {
			Metadata struct{ Labels, Annotations map[string]any }
			Spec     podSpec
		}
	}
}

type podSpec struct {
	SecurityContext            struct{ FSGroup int }
	RestartPolicy              string
	Volumes                    []volume
	InitContainers, Containers []container
}

type volume struct {
	Name      string
	ConfigMap struct{ Name string }
	Secret    struct {
		SecretName  string
		DefaultMode os.FileMode
	}
}

type container struct {
	Name string
	Args []string
	Env  []struct {
		Name, Value string
		ValueFrom   struct {
			FieldRef        struct{ FieldPath string }
			ConfigMapKeyRef struct{ Name, Key string }
		}
	}
	VolumeMounts   []struct{ Name, MountPath string }
	ReadinessProbe struct {
		HTTPGet struct {
			Scheme, Path string
			Port         int
		}
	}
}

// image is a built container image, unpacked.
type image struct {
	root       string
	User       string
	Entrypoint []string
}

func buildImage(t *testing.T) image {
	if faults := runCommand(t, "dockerfile-utils", "lint", dist+"/image/Containerfile"); faults != "" {
		t.Errorf("the container file has faults:\n%s", faults)
	}
	buildah := command{"buildah", "--root", t.TempDir(), "--runroot", t.TempDir(), "--storage-driver=vfs"}
	buildah.runProcess(t, "build", "--isolation=chroot", "--pull-never", "--tag=anabranch", dist+"/image")
	buildah.runProcess(t, "build", "--isolation=chroot", "--pull-never", "--tag=classic", "--build-arg=TARGETARCH=", dist+"/image")
	runCommand(t, "test", "-x", buildah.runProcess(t, "mount", buildah.runProcess(t, "from", "--pull-never", "classic"))+"/usr/bin/anabranch")
	var described struct{ OCIv1 struct{ Config image } }
	checkError(t, json.Unmarshal([]byte(buildah.runProcess(t, "inspect", "--type=image", "anabranch")), &described))
	built := described.OCIv1.Config
	built.root = buildah.runProcess(t, "mount", buildah.runProcess(t, "from", "--pull-never", "anabranch"))
	wantText(t, runCommand(t, "stat", "--format=%u:%g %a", built.root+"/var/lib/anabranch", built.root+"/tmp"), built.User, "1777")
	return built
}

// renderChart lints the chart and returns its objects by KIND/NAME, and its Jobs by Job/TASK.
func renderChart(t *testing.T, values string) map[string]object {
	file := t.TempDir() + "/rendered.yaml"
	runCommand(t, "helm", "lint", "--strict", findFiles(t, "*.tgz")[0], "--set", values)
	writeFile(t, file, runTemplate(t, values), 0o644)
	runCommand(t, "kubernetes-validate", "--strict", file)
	return decodeObjects(t, readFile(t, file))
}

// templateChart is renderChart without the slow linters.
func templateChart(t *testing.T, values string, flags ...string) map[string]object {
	return decodeObjects(t, runTemplate(t, values, flags...))
}

func runTemplate(t *testing.T, values string, flags ...string) string {
	return command{"helm", "template", "shop", findFiles(t, "*.tgz")[0], "--namespace=east", "--set", values}.runProcess(t, flags...)
}

func decodeObjects(t *testing.T, rendered string) map[string]object {
	objects := map[string]object{}
	for document := range strings.SplitSeq(rendered, "\n---\n") {
		var fields any
		checkError(t, yaml.Unmarshal([]byte(document), &fields))
		text, err := json.Marshal(fields) // whose decoder needs no tags
		checkError(t, err)
		var o object
		checkError(t, json.Unmarshal(text, &o))
		objects[o.Kind+"/"+cmp.Or(o.Metadata.Labels["app.kubernetes.io/component"], o.Metadata.Name)] = o
	}
	return objects
}

// kubelet runs pods as chroots, with a hosts file for DNS.
type kubelet struct {
	image   image
	objects map[string]object
	hosts   string
	zone    string // of the next pod
}

// createPod returns the entry point of a pod's container, with its volumes, variables and user.
func (k *kubelet) createPod(t *testing.T, name string, spec podSpec, env ...string) (program command, root string) {
	root = t.TempDir()
	runCommand(t, "cp", "-al", k.image.root+"/.", root)
	copyBootID(t, root)
	writeFile(t, root+"/etc/hosts", k.hosts, 0o644)
	writeFile(t, root+"/etc/nsswitch.conf", "hosts: files\n", 0o644)
	for _, mount := range spec.Containers[0].VolumeMounts {
		dir := root + mount.MountPath
		runCommand(t, "install", "-d", "-m2775", "-o0", fmt.Sprint("-g", spec.SecurityContext.FSGroup), dir)
		for _, v := range spec.Volumes {
			if v.Name != mount.Name {
				continue
			}
			for file, text := range k.objects["ConfigMap/"+v.ConfigMap.Name].Data {
				writeFile(t, dir+"/"+file, text, 0o644)
			}
			for file, text := range k.objects["Secret/"+v.Secret.SecretName].Data {
				writeFile(t, dir+"/"+file, text, v.Secret.DefaultMode)
			}
		}
	}
	var earlier []string
	for _, e := range spec.Containers[0].Env {
		value := strings.NewReplacer(earlier...).Replace(e.Value)
		switch e.ValueFrom.FieldRef.FieldPath {
		case "metadata.name":
			value = name
		case "metadata.labels['topology.kubernetes.io/zone']":
			value = k.zone
		}
		earlier, env = append(earlier, "$("+e.Name+")", value), append(env, e.Name+"="+value)
	}
	return command{"env", "-i"}.appendArgs(env...).appendArgs(findProgram(t, "chroot"), "--userspec="+k.image.User, root).appendArgs(k.image.Entrypoint...), root
}

// createSecret follows docs/operate/kubernetes.md.
func createSecret(t *testing.T, program command, nodes []string) map[string]string {
	dir := t.TempDir()
	program.runProcess(t, "key", "create", dir+"/people.key")
	program.runProcess(t, "token", "create", dir+"/tokens")
	program.appendArgs("cluster", "certificates", "--dir", dir, "retail").runProcess(t, nodes...)
	files, err := os.ReadDir(dir)
	checkError(t, err)
	secret := map[string]string{}
	for _, file := range files {
		secret[file.Name()] = readFile(t, dir+"/"+file.Name())
	}
	return secret
}

func TestChartRestartsNoPod(t *testing.T) {
	const values = "image.repository=anabranch,config.kafka.brokers={kafka:9092},env[0].name=AWS_REGION,env[0].value=eu-west-1"
	three, five := renderChart(t, values)["StatefulSet/shop"].Spec, renderChart(t, values+",replicas=5")["StatefulSet/shop"].Spec
	if three.UpdateStrategy.Type != "OnDelete" {
		t.Errorf("update strategy = %q; want OnDelete", three.UpdateStrategy.Type)
	}
	if !reflect.DeepEqual(three.Template, five.Template) {
		t.Errorf("the pod of three replicas is\n%+v\nand that of five\n%+v", three.Template, five.Template)
	}
	wantText(t, fmt.Sprint(three.Template.Spec.Containers[0].Env), "AWS_REGION eu-west-1")
}

func TestChartFormsCluster(t *testing.T) {
	built := buildImage(t)
	t.Run("plain", func(t *testing.T) { formCluster(t, built, false) })
	t.Run("TLS", func(t *testing.T) { formCluster(t, built, true) })
	t.Run("scaled", func(t *testing.T) { scaleCluster(t, built, "all") })
	t.Run("scaled with a factor", func(t *testing.T) { scaleCluster(t, built, "3") })
}

func formCluster(t *testing.T, built image, secured bool) {
	outside, api, peer := command{built.root + built.Entrypoint[0]}, process.FreePort(t), process.FreePort(t)
	k := kubelet{image: built, objects: renderChart(t, fmt.Sprintf("image.repository=anabranch,config.kafka.brokers={%s},ports.http=%d,ports.peer=%d,tls=%t",
		startKafka(t, outside), api, peer, secured))}
	set, job := k.objects["StatefulSet/shop"].Spec, k.objects["Job/init"].Spec.Template.Spec
	if s := k.objects["Service/"+set.ServiceName].Spec; set.PodManagementPolicy != "Parallel" || s.ClusterIP != "None" ||
		!s.PublishNotReadyAddresses || !maps.Equal(s.Selector, set.Template.Metadata.Labels) {
		t.Fatalf("pods that are not ready would not find each other: policy %s, service %+v", set.PodManagementPolicy, s)
	}
	var ips, certified []string
	for i := range set.Replicas {
		ip, host := fmt.Sprint("127.0.0.", i+2), fmt.Sprintf("shop-%d.%s.east.svc", i, set.ServiceName)
		k.hosts += ip + " " + host + "\n"
		ips, certified = append(ips, ip), append(certified, fmt.Sprintf("shop-%d=%s,shop.east.svc", i, host))
	}
	secret := createSecret(t, outside, certified)
	k.objects["Secret/shop"] = object{Data: secret}

	// These pods share one network, so each must listen on its own address instead of all.
	wantText(t, k.objects["ConfigMap/shop"].Data["anabranch.yaml"], fmt.Sprint("http: :", api), fmt.Sprint("peer: :", peer))
	container := set.Template.Spec.Containers[0]
	var inPod command
	for i, ip := range ips {
		node, _ := k.createPod(t, fmt.Sprint("shop-", i), set.Template.Spec,
			fmt.Sprintf("ANABRANCH_NODE_HTTP=%s:%d", ip, api), fmt.Sprintf("ANABRANCH_NODE_PEER=%s:%d", ip, peer))
		running := node.startProcess(t, container.Args...)
		inPod = node
		t.Cleanup(func() {
			if t.Failed() {
				t.Log(running.Output())
			}
		})
		running.AwaitOutput(`"msg":"serving"`)
	}
	program, root := k.createPod(t, "init", job)
	wantText(t, program.runProcess(t, job.Containers[0].Args...), "cluster retail is formed of 3 nodes")

	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM([]byte(secret["ca.pem"]))
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: trusted, ServerName: "shop.east.svc"}}}
	probe, url := container.ReadinessProbe.HTTPGet, ""
	for _, ip := range ips {
		url = fmt.Sprintf("%s://%s:%d", probe.Scheme, ip, probe.Port)
		awaitSuccess(t, client, http.MethodGet, url+probe.Path, "", "")
	}
	wantText(t, inPod.runProcess(t, "cluster", "status"), "shop-0", "shop-1", "shop-2")
	decideOrder(t, client, url, strings.TrimSpace(secret["tokens"]), program, root)
}

func TestChartMountsArchive(t *testing.T) {
	objects := renderChart(t, "image.repository=anabranch,config.kafka.brokers={kafka:9092},archiveClaim=shared,config.archive.retention_days=30")
	wantText(t, objects["ConfigMap/shop"].Data["anabranch.yaml"], "url: /mnt/archive/shop", "retention_days: 30")
	wantText(t, fmt.Sprint(objects["StatefulSet/shop"].Spec.Template.Spec.Containers[0].VolumeMounts), "archive /mnt/archive")
}
