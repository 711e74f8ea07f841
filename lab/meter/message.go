package meter

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/pangea-db/pangea/region/topology"
)

// linkProber measures raw link latency. It publishes directly to one region's NATS server, and subscribes through the
// link of each peer.
type linkProber struct {
	started time.Time // base time of the timestamps in the messages
	sender  *nats.Conn
	readers []*nats.Conn
}

const probeSubject = "meter.probe"

func newLinkProber(world *topology.Topology, origin string, t *probeResults) (*linkProber, error) {
	m := &linkProber{started: time.Now()}
	var err error
	if m.sender, err = connect(world, origin, origin); err != nil {
		return nil, err
	}
	for _, region := range world.Peers(origin) {
		reader, err := connect(world, region, origin)
		if err == nil {
			m.readers = append(m.readers, reader)
			_, err = reader.Subscribe(probeSubject, func(msg *nats.Msg) {
				if sent, err := strconv.ParseInt(string(msg.Data), 10, 64); err == nil {
					at := m.started.Add(time.Duration(sent))
					t.add(linkID{origin, region}, probeResult{at: at, elapsed: time.Since(at)})
				}
			})
		}
		if err != nil {
			m.close()
			return nil, err
		}
	}
	return m, nil
}

// connect connects to the NATS server of origin at the address that region uses.
func connect(world *topology.Topology, region, origin string) (*nats.Conn, error) {
	conn, err := nats.Connect("nats://"+world.Address(region, origin, topology.NATS), nats.Name("meter"), nats.MaxReconnects(-1),
		nats.RetryOnFailedConnect(true), nats.ReconnectWait(time.Second))
	if err != nil {
		return nil, fmt.Errorf("NATS of %s, from %s: %w", origin, region, err)
	}
	return conn, nil
}

// send publishes one timestamp, which probes the links to all peers.
func (m *linkProber) send(context.Context) {
	sent := strconv.AppendInt(nil, int64(time.Since(m.started)), 10)
	_ = m.sender.Publish(probeSubject, sent) // a failed publish just yields no sample
}

func (m *linkProber) close() {
	m.sender.Close()
	for _, conn := range m.readers {
		conn.Close()
	}
}
