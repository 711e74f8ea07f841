//go:build chart && linux

package chart

import (
	"fmt"
	"os"
)

// These types have the fields of Kubernetes objects that the test uses.

type list[T any] struct{ Items []T }

type metadata struct {
	Name, Namespace, UID, DeletionTimestamp string
	Labels                                  map[string]string
}

type port struct {
	Name                string
	Port, ContainerPort int
}

type service struct {
	Metadata metadata
	Spec     struct{ Ports []port }
}

type endpointSlice struct {
	Metadata  metadata
	Ports     []port
	Endpoints []struct {
		Addresses  []string
		Conditions struct{ Ready, Serving bool }
	}
}

type pod struct {
	Metadata metadata
	Spec     struct {
		TerminationGracePeriodSeconds int
		SecurityContext               struct{ RunAsUser, RunAsGroup, FSGroup int }
		Containers                    [1]container
		Volumes                       []volume
	}
	Status struct{ PodIP string }
}

// address returns the address of a named port of the pod.
func (p pod) address(name string) string {
	for _, port := range p.Spec.Containers[0].Ports {
		if port.Name == name {
			return fmt.Sprint(p.Status.PodIP, ":", port.ContainerPort)
		}
	}
	return ""
}

// component returns "region" or "router".
func (p pod) component() string { return p.Metadata.Labels["app.kubernetes.io/component"] }

func (p pod) String() string { return p.Metadata.Namespace + "-" + p.Metadata.Name }

type container struct {
	Args         []string
	Env          []struct{ Name, Value string }
	Ports        []port
	VolumeMounts []struct {
		Name, MountPath string
		ReadOnly        bool
	}
	StartupProbe, LivenessProbe, ReadinessProbe probe
}

type probe struct {
	HTTPGet                                         struct{ Scheme, Port, Path string }
	PeriodSeconds, TimeoutSeconds, FailureThreshold int
}

type volume struct {
	Name                  string
	PersistentVolumeClaim *struct{ ClaimName string }
	Projected             *struct {
		DefaultMode os.FileMode
		Sources     []struct{ ConfigMap, Secret *projection }
	}
}

type projection struct {
	Name  string
	Items []struct{ Key, Path string }
}

type podMonitor struct {
	Spec struct {
		Selector            struct{ MatchLabels map[string]string }
		PodMetricsEndpoints [1]struct {
			Port          string
			Authorization struct{ Credentials secretKey }
			TLSConfig     struct {
				ServerName string
				CA         struct{ Secret secretKey }
			}
		}
	}
}

type secretKey struct{ Name, Key string }
