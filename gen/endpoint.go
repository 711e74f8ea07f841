package gen

import (
	"time"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// Endpoint is a named router or region with its base URL, such as http://127.0.0.1:8081.
type Endpoint struct {
	Name string `json:"name"`
	URL  string `json:"url"`

	Credentials *trust.CLIAccess `json:"-"` // the credentials for https; nil for none
}

// Client returns an HTTP client for the endpoint, with the given timeout per request.
func (e Endpoint) Client(timeout time.Duration) (*client.Client, error) {
	if e.Credentials == nil {
		return client.New(e.URL, timeout)
	}
	return client.NewWithCredentials(e.URL, timeout, *e.Credentials)
}

// NewClients returns a client for each endpoint, in order, with the given timeout per request.
func NewClients(endpoints []Endpoint, timeout time.Duration) (clients client.Group, err error) {
	for _, e := range endpoints {
		c, err := e.Client(timeout)
		if err != nil {
			return nil, err
		}
		c.Name = e.Name
		clients = append(clients, c)
	}
	return clients, nil
}

// RegionEndpoints returns the endpoints of the regions themselves, which bypass the routers.
func RegionEndpoints(world *topology.Topology) []Endpoint {
	return endpoints(world, func(r topology.Region) string { return r.HTTP })
}

// RouterEndpoints returns the endpoint of each region's router.
func RouterEndpoints(world *topology.Topology) []Endpoint {
	return endpoints(world, func(r topology.Region) string { return r.Router })
}

func endpoints(world *topology.Topology, address func(topology.Region) string) []Endpoint {
	var tool *trust.CLIAccess
	if world.TrustPath != "" {
		tool = new(trust.NewCLIAccess(world))
	}
	list := make([]Endpoint, len(world.Regions))
	for i, r := range world.Regions {
		list[i] = Endpoint{Name: r.Name, URL: world.Scheme() + "://" + address(r), Credentials: tool}
	}
	return list
}
