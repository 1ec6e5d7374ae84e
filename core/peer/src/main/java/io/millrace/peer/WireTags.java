package io.millrace.peer;

/// The tagged fields that Millrace adds to Kafka's messages and records. Kafka ignores them.
///
/// A tag is unique only within one message type. Released values never change, because earlier
/// releases and stored records use them. The class that writes a field describes its content.
public final class WireTags {
  /// Fetch requests and responses.
  public static final int PIPELINING = 10_000;

  /// Fetch requests and responses between a follower and its leader.
  public static final int FRAMES = 10_006;

  /// Requests that may be relayed between regions.
  public static final int ROUTE = 10_000;

  /// Envelope responses.
  public static final int COMMITTED_OFFSET = 10_000;

  /// ApiVersions requests and responses.
  public static final int CLOCK = 10_002;

  /// Raft requests and responses.
  public static final int PEER_STATE = 10_003;

  // DescribeCluster.
  public static final int CLUSTER_INCARNATION = 10_003;
  public static final int METADATA_RESTORES = 10_004;

  // BrokerHeartbeat.
  public static final int DIRECTORY_CONDITION = 10_004;
  public static final int LEADERSHIP_CLAIMS = 10_009;
  public static final int PREFERRED_LEADERSHIP_CLAIMS = 10_010;
  public static final int PLAIN_WRITES = 10_011;
  public static final int DISK_SURVEY = 10_030;

  /// The directories in a broker's report for a disk survey.
  public static final int FREE_SPACE_FLOOR = 10_000;

  /// The partitions in a broker's report for a disk survey.
  public static final int UNCONFIRMED_LEADER = 10_000;

  /// IncrementalAlterConfigs requests.
  public static final int LINK_UPDATE = 10_001;

  /// AlterUserScramCredentials requests.
  public static final int RESTORED_USER = 10_005;

  // Share state records, requests and responses.
  public static final int SHARE_HISTORY = 10_000;
  public static final int SHARE_TRUNCATION = 10_001;
  public static final int SHARE_STATE_END = 10_002;
  public static final int SHARE_FAILED_RECORDS = 10_003;

  /// Records in `__consumer_offsets`.
  public static final int COPIED_OFFSET = 10_001;

  /// Records in `__transaction_state`.
  public static final int LAST_PRODUCER_EPOCH = 10_000;

  /// Records in `__consumer_offsets` and `__transaction_state`.
  public static final int STATE_OWNER = 10_020;

  private WireTags() {}
}
