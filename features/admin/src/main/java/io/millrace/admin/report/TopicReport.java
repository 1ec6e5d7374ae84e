package io.millrace.admin.report;

import io.millrace.admin.report.TrafficReport.Counts;

/// A topic as one broker has it.
///
/// @param counts since the broker's start
/// @param led how many of its partitions the broker leads
/// @param ledBytes their size on disk
/// @param ledRecords the sum of their high watermarks minus their log start offsets
public record TopicReport(String name, Counts counts, int led, long ledBytes, long ledRecords) {}
