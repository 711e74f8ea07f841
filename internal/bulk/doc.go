// Package bulk writes rows to several Postgres tables in one round trip. Callers add rows one at a time, and the
// package sends all rows of a statement together, without an allocation for each row or value.
//
// Errors of Postgres are returned unchanged. A value of an unsupported type is a programming error, and panics.
package bulk
