// Package regiontest runs a multi-region deployment (a world) in one test process, on real components. Every region has
// its own database in a real Postgres and an embedded JetStream, and reaches the others through toxiproxy.
//
//	w := regiontest.New(t, regiontest.Options{})     us, eu and ap, ready
//	w.OK(t, "us", "POST", "/counter/a/incr", "")     a request to one region
//	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)   also Heal, HealAll, SetRTT
//	w.Stop(t, "eu"); w.Start(t, "eu")                restart a region
//	w.WaitConverged(t)                               equal vectors, equal digests
//	w.QueryInt(t, "us", "select count(*) from outbox") what the database holds
//
// A world ends with its test. Postgres is started once per test process and ends
// with it.
package regiontest
