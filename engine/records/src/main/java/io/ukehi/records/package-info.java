/**
 * Turns Java records into bytes that can stay in logs and snapshots for years. {@link io.ukehi.records.Codec} encodes
 * values, {@link io.ukehi.records.KeyCodec} encodes keys that sort, and {@link io.ukehi.records.Schema} finds the
 * changes to records that would misread old bytes. The manual's internals/formats.md specifies the bytes.
 */
package io.ukehi.records;
