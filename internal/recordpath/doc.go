// Package recordpath finds the key and the verb in the path of a request. Routers and regions both use it: if they
// disagreed about a key, a router could send a pinned key out of its region (I11).
package recordpath
