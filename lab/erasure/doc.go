// Package erasure erases people from a world under load and faults, and searches every region for what is left of them.
//
//	all are written ─▶ eu is saved ─▶ half are erased without faults ─▶ half while regions fail ─▶ the others are looked for
//	each half: written again ─▶ search, which must find them ─▶ orders ─▶ search as soon as an order is done
//	two more worlds: a steady load, with the default log_age and with a short one ─▶ the second is left quiet
//
// Failure handling: an erasure that does not end, or a region that does not come back, ends the experiment with an error. A
// trace of an erased person is a result.
package erasure
