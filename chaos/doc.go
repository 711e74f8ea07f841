// Package chaos injects faults into a running stack and heals them. It is not a stable API.
//
//	links    Partition, LatencyFault, BandwidthFault    ended by Heal
//	clocks   SkewClock                                  ended by Heal
//	commits  StallCommits                               ended by Heal
//	servers  Kill, Pause, Destroy                       ended by Start
//	disks    RestoreDisks, DamageStream                 ended by Start
//
// The package keeps no state. It reads the active faults from toxiproxy, the regions and the processes, so one program
// can heal a fault that another injected. Injecting and healing are idempotent. After a UsageError nothing has changed;
// after any other error a fault may be partly in effect, which Status shows.
package chaos
