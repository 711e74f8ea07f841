// Package compose runs Pangea in containers, with the same topology.yaml and ports as the local stack. It is not a
// stable API.
//
//	compose.yaml            the whole project
//	  us.yaml eu.yaml ap.yaml   postgres-us, region-us, in a network of their own
//	  shared.yaml               toxiproxy, links, router-us…, prometheus, grafana
//	    base.yaml               settings shared by containers of one kind
//	Dockerfile              region, router and chaos in an image without a shell
//
// Each region has its own network, shared with its Postgres, its router and toxiproxy, so all traffic between regions
// passes through toxiproxy. Inside these networks, each process's name is its host name (topology.ForContainers).
//
// The package calls `docker compose`, and needs at least Docker Engine 25 and Compose 2.24. All state is in the engine,
// so several programs can open a Stack for the same root. Up is idempotent, and restarts dead containers with their
// data. Package chaos can inject faults into a Stack.
package compose
