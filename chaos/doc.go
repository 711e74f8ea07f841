// Package chaos injects faults into a running stack and heals them. It is not a stable API.
//
//	links    Partition, Latency, Bandwidth    ended by Heal
//	clocks   Skew                             ended by Heal
//	commits  Stall                            ended by Heal
//	parts    Kill, Pause, Destroy             ended by Start
//	disks    Restore, DamageStream            ended by Start
//
// The package keeps no state. It reads the active faults from toxiproxy, the regions and the processes, so one program
// can heal a fault that another injected. Injecting and healing are idempotent. After a UsageError nothing has changed;
// after any other error a fault may be partly in effect, which Status shows.
package chaos
