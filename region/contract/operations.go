package contract

import (
	"strings"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

// Operation is a write of one record. A client sends it as a line of a batch, or by its own route.
type Operation struct {
	Name    string // the member "op" of a line: the class, a dot and a verb
	Op      region.Op
	Role    Role
	Format  format.Version // a router skips regions with an older format
	Members []string       // the names of the arguments, each of which is in lineMembers

	parse       func(arguments object) (region.Write, error) // gets the values of Members, in their order; nil if there are none
	recordClass region.Class                                 // set if Op applies to several classes
	route       string                                       // the method and pattern; "" if the operation exists only in batches
	body        bodyForm
	maxBytes    int // replaces MaxBodyBytes
}

// bodyForm says how the route of an operation takes the arguments.
type bodyForm uint8

const (
	requiredObject bodyForm = iota // as the members of a JSON object
	optionalObject                 // likewise, but the body may be empty
	bareValue                      // the body is the only argument
	inQuery                        // as query parameters
)

var operations = append([]*Operation{
	{Name: "counter.incr", Op: region.IncrCounter, Role: RoleWriter, Members: []string{"by"}, parse: parseIncrement, route: "POST /counter/{key}/incr", body: optionalObject},
	{Name: "counter.decr", Op: region.IncrCounter, Role: RoleWriter, Members: []string{"by"}, parse: parseDecrement, route: "POST /counter/{key}/decr", body: optionalObject},
	{Name: "counter.set", Op: region.SetCounter, Role: RoleOperator, Members: []string{"value"}, parse: parseCounterSet, Format: format.Conditional},
	{Name: "profile.put", Op: region.PutProfile, Role: RoleWriter, Members: []string{"value"}, parse: parseProfile, route: "PUT /profile/{key}", body: bareValue},
	{Name: "tags.add", Op: region.AddTag, Role: RoleWriter, Members: []string{"tag"}, parse: parseTag, route: "POST /tags/{key}/add"},
	{Name: "tags.remove", Op: region.RemoveTag, Role: RoleWriter, Members: []string{"tag"}, parse: parseTag, route: "POST /tags/{key}/remove"},
	{Name: "prefs.patch", Op: region.PatchPrefs, Role: RoleWriter, Members: []string{"value"}, parse: parsePatch, route: "PATCH /prefs/{key}", body: bareValue},
	{Name: "text.splice", Op: region.SpliceText, Role: RoleWriter, Members: []string{"at", "delete", "insert", "seen"}, parse: parseSplice, route: "POST /text/{key}/splice", maxBytes: region.MaxTextEditBytes},
	{Name: "handle.put", Op: region.ClaimHandle, Role: RoleWriter, Members: []string{"claimant"}, parse: parseClaimant, route: "PUT /handle/{name}"},
	{Name: "handle.delete", Op: region.ReleaseHandle, Role: RoleWriter, Members: []string{"claimant"}, parse: parseClaimant, route: "DELETE /handle/{name}", body: inQuery},
	{Name: "stock.add", Op: region.AddStock, Role: RoleWriter, Members: []string{"by"}, parse: parseStockQuantity, route: "POST /stock/{key}/add", body: optionalObject},
	{Name: "stock.take", Op: region.TakeStock, Role: RoleWriter, Members: []string{"by"}, parse: parseStockQuantity, route: "POST /stock/{key}/take", body: optionalObject},
	{Name: "stock.set", Op: region.SetStock, Role: RoleOperator, Members: []string{"value", "restock"}, parse: parseStockSet, Format: format.Conditional},
}, lifecycleOperations()...)

// lineMembers lists all members that a line of a batch may have. It begins with op and key.
var lineMembers = [...]string{"op", "key", "id", "expires", "if_match", "if_none_match", "value", "by", "tag", "at", "delete", "insert", "seen", "claimant", "restock"}

// lifecycleOperations returns the operations that delete a record and set its expiry, for each class that has them.
func lifecycleOperations() (ops []*Operation) {
	for _, class := range region.Classes() {
		if name := class.String(); class.Deletable() {
			ops = append(ops,
				&Operation{Name: name + ".delete", Op: region.DeleteRecord, Role: RoleWriter, Format: format.Deletion, recordClass: class, route: "DELETE /" + name + "/{key}"},
				&Operation{Name: name + ".expire", Op: region.SetExpiry, Role: RoleWriter, Format: format.Conditional, recordClass: class, route: "POST /" + name + "/{key}/expire"})
		}
	}
	return ops
}

// operationRoutes returns the routes of the operations of a class.
func operationRoutes(class string) (routes []Route) {
	for _, o := range operations {
		if method, pattern, ok := strings.Cut(o.route, " "); ok && strings.HasPrefix(o.Name, class+".") {
			r := Route{Method: method, Pattern: pattern, Kind: Write, Operation: o}
			if !o.WritesHandle() {
				r.Keys = InPath
			}
			if o.body == inQuery {
				r.Parameters = o.Members
			}
			routes = append(routes, r)
		}
	}
	return routes
}

func operationNames(separator string, include func(*Operation) bool) string {
	var names []string
	for _, o := range operations {
		if include(o) {
			names = append(names, o.Name)
		}
	}
	return strings.Join(names, separator)
}

// CheckRole returns an error if op is that of an operation which needs a higher role.
func CheckRole(role Role, op region.Op) error {
	for _, o := range operations {
		if o.Op == op && role < o.Role {
			return Forbidden.WithDetail("Use the credentials of the role %s for %s.", o.Role, operationNames(" and ", func(other *Operation) bool { return other.Role == o.Role }))
		}
	}
	return nil
}

// WritesHandle reports whether o, which may be nil, claims or releases a handle (unique name).
func (o *Operation) WritesHandle() bool { return o != nil && o.Op.Class() == region.Handle }

// MaxBytes returns the size limit of a body or line for o, which may be nil.
func (o *Operation) MaxBytes() int {
	if o == nil || o.maxBytes == 0 {
		return MaxBodyBytes
	}
	return o.maxBytes
}

// ParseBody returns the write, without key and options, for a request to the operation's route.
func (o *Operation) ParseBody(scratch *[]byte, body []byte) (w region.Write, err error) {
	var arguments object
	switch {
	case o.parse == nil, o.body == optionalObject && isBlank(body):
	case o.body == bareValue:
		arguments[0], err = compactJSON(scratch, body, 0)
	default:
		arguments, err = parseBodyObject(scratch, body, o.Members...)
	}
	if err != nil {
		return w, err
	}
	return o.write(&arguments)
}

func (o *Operation) write(arguments *object) (w region.Write, err error) {
	if o.parse != nil {
		w, err = o.parse(*arguments)
	}
	w.Op, w.RecordClass = o.Op, o.recordClass
	return w, err
}
