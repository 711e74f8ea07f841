package state

import (
	"errors"
	"slices"

	"github.com/pangea-db/pangea/region"
)

// needsExistenceCheck reports whether the success of w depends on whether its record exists.
func needsExistenceCheck(w *region.Write) bool {
	return w.MustExist || w.MustNotExist || w.IfMatch != nil || w.Op == region.SetExpiry
}

// checkConditions evaluates the conditions of w against the record as the merges and earlier writes of the transaction
// have left it. An expired record is absent.
func (p *Plan) checkConditions(w *region.Write, ref region.Ref, expired bool) error {
	if !needsExistenceCheck(w) {
		return nil
	}
	err := region.ErrNotFound
	if !expired {
		err = deletionRulesOf(ref.Class).checkExists(p.Tx, ref.Key)
	}
	switch absent := errors.Is(err, region.ErrNotFound); {
	case err == nil && w.MustNotExist:
		return &region.ConditionError{Reason: region.ConditionExists}
	case err == nil && w.IfMatch != nil:
		return p.checkETag(ref, w.IfMatch)
	case absent && w.IfMatch != nil:
		return &region.ConditionError{Reason: region.ConditionGone}
	case absent && !w.MustExist && w.Op != region.SetExpiry:
		return nil
	}
	return err
}

// checkETag returns nil if an existing profile or prefs record has one of the wanted tags.
func (p *Plan) checkETag(ref region.Ref, wanted []region.ETag) error {
	switch tag := p.etag(ref); {
	case tag == 0 && !p.Rows.WholePrefs[ref.Key].TooWide:
		return &region.RetryLaterError{Reason: "the records of this commit's conditional writes have too many fields; send fewer of them at once"}
	case tag == 0 && len(p.Rows.lifecycle(ref).SoftDeletedUpTo) > 0:
		return errRowsNotYetDropped
	case tag == 0:
		return region.ErrTooManyFields
	case slices.Contains(wanted, tag):
		return nil
	case ref.Class == region.Profile:
		return &region.ConditionError{Reason: region.ConditionChanged, ETag: tag, Value: p.Rows.Profile[ref.Key].New.Value}
	default:
		return &region.ConditionError{Reason: region.ConditionChanged, ETag: tag, Value: p.prefsAsJSON(ref.Key)}
	}
}
