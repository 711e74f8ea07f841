package service

import (
	"encoding/json"
	"strconv"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
)

// RestoringWrite returns the write, without its key, that repeats the losing write of a conflict. A text is appended to the
// current one, and a counter or set is added to it. The caller must apply the options that are left.
func (s *Service) RestoringWrite(lost region.Conflict, options *contract.RecordOptions) (w region.Write, err error) {
	switch class, value := region.ClassNamed(lost.Class), lost.Loser.Value; {
	case lost.Reason == region.ReasonExpiredTruncated && len(value) == len("{}"):
		err = contract.Unprocessable.WithDetail("Write the record again from a backup: this conflict holds none of its tags or fields.")
	case class == region.Profile:
		w.Op, w.Value = region.PutProfile, string(value)
	case class == region.Prefs:
		w.Op, w.Fields = region.PatchPrefs, contract.FieldsOfLosingWrite(lost)
	case class == region.Counter:
		w.Op = region.IncrCounter
		if w.Amount, err = strconv.ParseInt(string(value), 10, 64); err != nil {
			err = contract.Unprocessable.WithDetail("The value is too large for one increment: read it from GET /conflicts, and add it in parts.")
		}
	case class == region.Tags:
		return s.restoringBatch(lost, options)
	case class == region.Text && len(value) > region.MaxTextEditBytes:
		err = contract.TooLarge.WithDetail("The text is too long for one edit: read it from GET /conflicts, and insert it in parts.")
	case class == region.Text:
		w.Op, w.Text.Offset, err = region.SpliceText, region.EndOfText, json.Unmarshal(value, &w.Value)
	default:
		err = contract.Unprocessable.WithDetail("A lost claim of a %s is not made again: send the claim itself.", lost.Class)
	}
	return w, err
}

// restoringBatch adds the lost tags in one atomic batch, and clears the options. The condition is checked before the first tag.
func (s *Service) restoringBatch(lost region.Conflict, options *contract.RecordOptions) (batch region.Write, err error) {
	var tags []string
	if err := json.Unmarshal(lost.Loser.Value, &tags); err != nil {
		return batch, err
	}
	for _, tag := range tags {
		add := region.Write{Op: region.AddTag, Key: lost.Key, Member: tag}
		if err := options.ApplyTo(&add); err != nil {
			return batch, err
		}
		batch.BatchWrites = append(batch.BatchWrites, add)
		if options.Condition = (contract.Condition{}); !add.Expires.Passed(s.Positions.WorldClock()) { // The set keeps the expiry of its first tag.
			options.Expiry = contract.Expiry{}
		}
	}
	batch.Op, *options = region.AtomicBatch, contract.RecordOptions{}
	return batch, nil
}
