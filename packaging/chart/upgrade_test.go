//go:build chart && linux

package chart

import (
	"errors"
	"strings"
	"testing"
	"time"
)

// upgrade gives eu the released chart, and upgrades it in both ways. All pods run the image of the working tree.
func (w *world) upgrade(t *testing.T) {
	const rollout = "; kubectl --context eu rollout status statefulset/pangea-region deployment/pangea-router"
	for _, command := range []string{"helm --kube-context eu upgrade pangea pangea-*.tgz --reuse-values", "./deploy eu"} {
		sh(t, "helm --kube-context eu upgrade pangea released/packaging/helm -f values.yaml --set region.name=eu --set-file topology=topology.yaml"+rollout)
		w.expectRegion(t, "us") // These routers try to reach eu through its load balancer.
		sh(t, command+rollout)
		w.expectRegion(t, "eu")
	}
}

// regionPod returns the only pod of the region eu.
func (w *world) regionPod(t *testing.T) (found pod) {
	for _, p := range w.pods(t) {
		if p.Metadata.Namespace == "eu" && p.component() == "region" {
			found = p
		}
	}
	return found
}

func (w *world) becomeEphemeral(t *testing.T) {
	w.follow(t, "Run a region without a volume")
	w.expectRegion(t, "eu")
	for _, v := range w.regionPod(t).Spec.Volumes {
		must(t, equal("the claim of the volume "+v.Name, v.PersistentVolumeClaim, nil))
	}
}

func (w *world) restartEphemeral(t *testing.T) {
	sh(t, `pangea drain eu
		for verb in restart status; do kubectl --context eu rollout $verb deployment/pangea-region; done
		pangea status --wait 2m`)
	w.expectRegion(t, "us")
	sh(t, "pangea drain --undo eu")
	w.expectRegion(t, "eu")
}

// loseNode silences the pod of eu, and evicts it as Kubernetes does when its tolerations end.
func (w *world) loseNode(t *testing.T) {
	lost := w.regionPod(t)
	region := newClient("region.eu.example.com:8101", "", readFile(t, "trust/ca.pem"), newestToken(t, "writer"))
	region.transport.DisableKeepAlives = true
	must(t, region.send("POST", "/counter/lost/incr", `{"by":1}`))
	begun := time.Now()
	sh(t, `kubectl --context eu label pod $1 lost=true
		kubectl --context eu wait --timeout 2m --for condition=Ready=false pod/$1
		kubectl --context eu delete pod $1 --wait=false`, lost.Metadata.Name)
	eventually(t, func() error { return region.get("/counter/lost", nil) })
	t.Logf("eu served again %v after the loss", time.Since(begun).Round(time.Second))

	rules, err := w.clusters[1].forwardingRules()
	must(t, errors.Join(err, equal("the use of the lost pod by its Service", strings.Contains(rules, lost.address("https")), false)))
	sh(t, "pangea status --wait 2m; kubectl --context eu delete pod $1 --force", lost.Metadata.Name)
	w.expectRegion(t, "eu")
	w.expectCounter(t, "/counter/lost", 1)
}

// returnToVolume starts the region on its former volume, whose stream lacks all that was written since.
func (w *world) returnToVolume(t *testing.T) {
	w.follow(t, "Run a region without a volume")
	w.expectRegion(t, "eu")
	must(t, equal("the pod of the region", w.regionPod(t).Metadata.Name, "pangea-region-0"))
}
