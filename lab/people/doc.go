// Package people writes the data of persons, erases some of them, and searches the regions for what is left.
//
// A person has records of every class, handles, conflicts and idempotency keys. Each of these items contains a unique
// marker string, so a search identifies both the item and the person.
package people
