// Package chart tests the Helm chart in packaging/helm by running the commands of docs/kubernetes.md. The API server
// and the controllers are real; the test stands in for the kubelet and the load balancers. Run it as root with
// `./test slow chart`, which installs Kubernetes with micromamba, unless PANGEA_KUBERNETES_BIN names a directory
// with etcd, kube-apiserver, kube-controller-manager, kubectl and helm.
package chart
