//go:build chart && linux

package chart

import (
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// startControlPlane starts etcd, the API server and the controllers, and returns a client of the API server.
func startControlPlane(t *testing.T) *client {
	token := rand.Text()
	sh(t, `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=api -addext subjectAltName=IP:127.0.0.1 -keyout api.key -out api.pem
		echo "$1,admin,admin,system:masters" >api.tokens
		etcd --data-dir etcd &>logs/etcd &
		kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address 10.77.0.1 --watch-cache=false \
			--tls-cert-file api.pem --tls-private-key-file api.key --token-auth-file api.tokens --service-cluster-ip-range 10.96.0.0/24 \
			--service-account-issuer test --service-account-key-file api.pem --service-account-signing-key-file api.key &>logs/api &
		kubectl config set-cluster test --server https://127.0.0.1:6443 --certificate-authority api.pem
		kubectl config set-credentials admin --token $1
		kubectl config set-context test --cluster test --user admin
		kubectl config use-context test`, token)
	api := newClient("127.0.0.1:6443", "", readFile(t, "api.pem"), token)
	eventually(t, func() error { return api.get("/readyz", nil) })
	sh(t, `kube-controller-manager --kubeconfig .kube/config --leader-elect=false --secure-port 0 \
		--controllers deployment,replicaset,statefulset,endpointslice,disruption,serviceaccount,garbagecollector &>logs/controllers &`)
	for _, kind := range []string{"PodMonitor", "PrometheusRule"} {
		must(t, api.send("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", fmt.Sprintf(customResource, kind, strings.ToLower(kind)+"s")))
	}
	return api
}

// customResource defines a kind of the Prometheus Operator, without its schema.
const customResource = `{"metadata": {"name": "%[2]s.monitoring.coreos.com"}, "spec": {
	"group": "monitoring.coreos.com", "scope": "Namespaced", "names": {"kind": %[1]q, "plural": %[2]q},
	"versions": [{"name": "v1", "served": true, "storage": true,
		"schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}`

// cluster is a Kubernetes namespace with one node and a database. Cluster N has its node at 10.77.N.1, its load
// balancers at 10.77.N.2 and 10.77.N.3, the region's Service at 10.77.N.4, and its pods in 10.N.0.0/16, to which other
// clusters have no route.
type cluster struct {
	name   string
	number int
	api    *client
}

func (c *cluster) start(t *testing.T) {
	sh(t, `ip netns add $1
		ip link add name to-$1 master wan up type veth peer name eth0 netns $1
		for i in 1 2 3 4; do ip -n $1 address add 10.77.$2.$i/16 dev eth0; done
		ip -n $1 link set eth0 up
		ip -n $1 link set lo up
		ip netns exec $1 sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
		ip route add 10.$2.0.0/16 via 10.77.$2.1
		printf "10.77.$2.%s.$1.example.com\n" '1 db' '2 region' '3 router' >>hosts
		echo 10.77.$2.4 pangea-region.$1.svc >>hosts
		kubectl config set-context $1 --cluster test --user admin --namespace $1`, c.name, strconv.Itoa(c.number))
	must(t, c.api.send("POST", "/api/v1/nodes", fmt.Sprintf(`{"metadata": {"name": %q}}`, c.name)))
	must(t, c.api.send("POST", "/api/v1/namespaces",
		fmt.Sprintf(`{"metadata": {"name": %q, "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}}`, c.name)))
	c.startDatabase(t)
}

func (c *cluster) startDatabase(t *testing.T) {
	sh(t, `export PGDATA=$PWD/db-$1 PGHOST=$PWD/db-$1
		run="ip netns exec $1 setpriv --reuid nobody --regid 65534 --clear-groups"
		if [ ! -d db-empty ]; then
			install -d -o nobody db-empty
			$run initdb --no-sync -E UTF8 --locale C db-empty
		fi
		cp -a db-empty $PGDATA
		$run openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=$1 \
			-addext subjectAltName=DNS:db.$1.example.com -keyout $PGDATA/server.key -out $PGDATA/server.crt
		cat $PGDATA/server.crt >>postgres-ca.pem
		echo 'hostssl pangea pangea all scram-sha-256' >>$PGDATA/pg_hba.conf
		openssl rand -hex 16 >$1.password
		printf '%s\n' "CREATE USER pangea PASSWORD '$(cat $1.password)'" 'CREATE DATABASE pangea OWNER pangea' | $run postgres --single postgres
		$run pg_ctl start -o "-h 0.0.0.0 -k $PGHOST -c ssl=on -c dynamic_shared_memory_type=mmap" &>logs/db-$1`, c.name)
}

// path returns the path of a resource of the core API in this cluster.
func (c *cluster) path(resource string) string {
	return "/api/v1/namespaces/" + c.name + "/" + resource
}

// forwardingRules returns rules for nftables that spread the connections of each Service over its endpoints.
// Like some real ones, the region's load balancer drops connections from its own cluster.
func (c *cluster) forwardingRules() (string, error) {
	var services list[service]
	var endpoints list[endpointSlice]
	err := errors.Join(c.api.get(c.path("services"), &services),
		c.api.get("/apis/discovery.k8s.io/v1/namespaces/"+c.name+"/endpointslices", &endpoints))
	rules := []string{
		"add table ip services", "flush table ip services",
		"add chain ip services incoming { type nat hook prerouting priority -100; }",
		"add chain ip services outgoing { type nat hook postrouting priority 100; }",
		"add rule ip services outgoing masquerade",
		fmt.Sprintf("add rule ip services incoming ip saddr 10.%[1]d.0.0/16 ip daddr 10.77.%[1]d.2 drop", c.number),
	}
	for _, s := range services.Items {
		hosts := fmt.Sprintf(map[string]string{"pangea-region": "10.77.%[1]d.2, 10.77.%[1]d.4", "pangea-router": "10.77.%d.3"}[s.Metadata.Name], c.number)
		for _, port := range s.Spec.Ports {
			targets := usableEndpoints(endpoints.Items, s.Metadata.Name, port.Name)
			for i, target := range targets {
				rules = append(rules, fmt.Sprintf("add rule ip services incoming ip daddr { %s } tcp dport %d numgen random mod %d 0 dnat to %s",
					hosts, port.Port, len(targets)-i, target))
			}
		}
	}
	return strings.Join(rules, "\n"), err
}

// usableEndpoints returns the ready endpoints, or else the terminating ones that still serve, as kube-proxy does.
func usableEndpoints(all []endpointSlice, serviceName, portName string) (addresses []string) {
	var terminating []string
	for _, slice := range all {
		i := slices.IndexFunc(slice.Ports, func(p port) bool { return p.Name == portName })
		if i < 0 || slice.Metadata.Labels["kubernetes.io/service-name"] != serviceName {
			continue
		}
		for _, endpoint := range slice.Endpoints {
			address := fmt.Sprint(endpoint.Addresses[0], ":", slice.Ports[i].Port)
			if endpoint.Conditions.Ready {
				addresses = append(addresses, address)
			} else if endpoint.Conditions.Serving {
				terminating = append(terminating, address)
			}
		}
	}
	if len(addresses) == 0 {
		addresses = terminating
	}
	slices.Sort(addresses)
	return addresses
}
