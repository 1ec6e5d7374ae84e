package io.millrace.admin.report;

import io.millrace.admin.report.TrafficReport.Counts;

/// A topic as one broker has it.
///
/// @param counts since the broker's start
/// @param led how many of its partitions the broker leads
/// @param ledBytes their size on disk
public record TopicReport(String name, Counts counts, int led, long ledBytes) {}
