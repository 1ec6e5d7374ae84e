package io.millrace.management.hot;

import io.millrace.management.hot.TrafficOperations.LocalRequest;
import io.millrace.metadata.image.ImageListener;
import io.millrace.peer.Peers;
import io.millrace.replication.hosted.HostedTopic;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.PeriodicTask;
import io.millrace.runtime.World;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.metadata.PartitionRegistration;

/// Knows which partitions of this broker are hot, and tells the figures of any topic.
///
/// ```
///  each minute: a partition here has over 1.5 times the even share of what is known here
///     → the topic's other leaders are asked what theirs got
///     → still over 1.5 times: hot. Its keys are counted, 20 batches a second, until it is not
/// ```
///
/// Whoever asks for a topic gets figures of this moment: all leaders are asked for their bytes,
/// then for the keys of every partition with traffic: a busy key can be in a quiet partition. A
/// question between brokers is answered from what the asked one leads, so that no question makes
/// others.
///
/// Any thread. What takes long runs in the lane, one job after the other.
public final class HotPartitions implements ImageListener {

  private static final long LOOK_MS = 60_000;
  private static final long SAMPLE_MS = 1_000;

  /// Topics that one look or question goes into; the others wait until these are cured.
  private static final int MOST_TOPICS = 20;

  /// One reads at a time, and each hanging disk may keep one.
  private static final int SAMPLER_THREADS = 8;

  private final World world;
  private final int nodeId;
  private final Supplier<TopicTable> hosted;
  private final Supplier<MetadataImage> image;
  private final LeaderSurvey survey;
  private final Executor lane;
  private final EventLoop loop;
  private final TrafficWindows windows;

  /// How many times the even share each hot partition here gets.
  private volatile Map<TopicIdPartition, Double> hot = Map.of();

  private final PeriodicTask looks;
  private final PeriodicTask turns;
  private final PeriodicTask sampling;

  /// Who waits for the look that is under way.
  private final List<Runnable> lookers = new ArrayList<>();

  /// @param peers the way to other brokers
  /// @param hosted what this broker hosts
  /// @param image the cluster as clients are shown it
  /// @param lane of workers, for jobs that read the disk
  public HotPartitions(
      World world,
      int nodeId,
      Peers peers,
      Supplier<TopicTable> hosted,
      Supplier<MetadataImage> image,
      Executor lane) {
    this.world = world;
    this.nodeId = nodeId;
    this.hosted = hosted;
    this.image = image;
    this.lane = lane;
    this.loop = world.internalLoop();
    this.survey = new LeaderSurvey(peers, loop, lane);
    var sampler = new KeySampler(world.dedicatedWorkers("key-sampler", SAMPLER_THREADS));
    this.windows = new TrafficWindows(sampler, world.clock().nanos(), world.clock().wallMs());
    Clock clock = world.clock();
    looks = new PeriodicTask(lane::execute, clock, () -> LOOK_MS, this::look);
    turns =
        new PeriodicTask(
            lane::execute, clock, () -> TrafficWindows.msUntilTurn(clock.wallMs()), this::turn);
    sampling = new PeriodicTask(lane::execute, clock, () -> SAMPLE_MS, this::sample);
  }

  public void start() {
    looks.start(loop);
    turns.start(loop);
  }

  private void turn(Runnable done) {
    windows.update(hosted.get(), world.clock().wallMs());
    done.run();
  }

  @Override
  public void onImage(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
    List<Uuid> topics = LeaderChanges.topics(delta);
    if (!topics.isEmpty()) {
      lane.execute(() -> topics.forEach(this::restart));
    }
  }

  private void restart(Uuid topic) {
    HostedTopic here = hosted.get().topic(topic);
    if (here != null) {
      windows.restart(here);
    }
  }

  public void close() {
    List.of(looks, turns, sampling).forEach(PeriodicTask::stop);
  }

  /// The hot partitions that this broker leads, as the last look found them, and how many times the
  /// even share each gets.
  public Map<TopicIdPartition, Double> hot() {
    return hot;
  }

  /// Finds the hot partitions here. Who comes while that is under way gets the same result. In the
  /// lane.
  private void look(Runnable onEnd) {
    synchronized (lookers) {
      lookers.add(onEnd);
      if (lookers.size() > 1) {
        return;
      }
    }
    windows.update(hosted.get(), world.clock().wallMs());
    MetadataImage now = image.get();
    Set<String> suspects = new LinkedHashSet<>();
    for (String topic : windows.suspects(topic -> partitions(now, topic))) {
      if (suspects.size() < MOST_TOPICS) {
        suspects.add(topic);
      }
    }
    gather(
        now,
        withoutKeys(suspects),
        found -> {
          note(found.values());
          List<Runnable> waiting;
          synchronized (lookers) {
            waiting = List.copyOf(lookers);
            lookers.clear();
          }
          waiting.forEach(Runnable::run);
        });
  }

  private static Map<String, Long> withoutKeys(Collection<String> topics) {
    Map<String, Long> thresholds = new LinkedHashMap<>();
    topics.forEach(topic -> thresholds.put(topic, 0L));
    return thresholds;
  }

  /// Partitions of a topic that clients write to, else 0.
  private static int partitions(MetadataImage image, String name) {
    TopicImage topic = Topic.isInternal(name) ? null : image.topics().getTopic(name);
    return topic == null ? 0 : topic.partitions().size();
  }

  private void note(Collection<TopicTraffic> topics) {
    TopicTable table = hosted.get();
    Map<TopicIdPartition, Double> found = new LinkedHashMap<>();
    for (TopicTraffic topic : topics) {
      HostedTopic here = table.topic(topic.topic());
      for (PartitionTraffic partition : topic.hot()) {
        var led = here == null ? null : here.partition(partition.partition());
        if (led != null && led.isLeader()) {
          found.put(led.id(), (double) partition.bytesIn() / topic.evenBytes());
        }
      }
    }
    hot = found;
    if (found.isEmpty()) {
      sampling.stop();
    } else if (sampling.start(loop)) {
      sampling.runSoon();
    }
  }

  private void sample(Runnable done) {
    windows.sample(hot.keySet(), world.clock().nanos());
    done.run();
  }

  /// Figures of a topic, with the keys of its partitions. One key can dominate a topic that has too
  /// few partitions for a hot one.
  ///
  /// @param onEnd called once, on any thread
  public void ask(String topic, Consumer<TopicTraffic> onEnd) {
    lane.execute(
        () -> gather(image.get(), Map.of(topic, 1L), found -> found.values().forEach(onEnd)));
  }

  /// The traffic of those candidates that have a hot partition.
  ///
  /// @param onEnd called once, on any thread
  public void askHot(Set<String> candidates, Consumer<List<TopicTraffic>> onEnd) {
    MetadataImage now = image.get();
    List<String> first =
        candidates.stream().filter(topic -> partitions(now, topic) > 0).limit(MOST_TOPICS).toList();
    lane.execute(() ->
        ask(
            first,
            found ->
                onEnd.accept(found.stream().filter(topic -> !topic.hot().isEmpty()).toList())));
  }

  /// Names of the topics of which this broker leads a hot partition at this moment.
  ///
  /// @param onEnd called once, on any thread
  public void askHotHere(Consumer<Set<String>> onEnd) {
    lane.execute(() ->
        look(() -> {
          Set<String> topics = new TreeSet<>();
          hot.keySet().forEach(partition -> topics.add(partition.topic()));
          onEnd.accept(topics);
        }));
  }

  /// What this broker leads of a topic.
  ///
  /// @param minBytes partitions that got more come with their keys. 0 where no keys are wanted
  /// @param onEnd called once, in the lane
  public void askHere(String topic, long minBytes, Consumer<TopicTraffic> onEnd) {
    lane.execute(() -> onEnd.accept(here(image.get(), topic, minBytes)));
  }

  private TopicTraffic here(MetadataImage now, String topic, long minBytes) {
    HostedTopic here = hosted.get().topic(topic);
    return new TopicTraffic(
        topic,
        partitions(now, topic),
        here == null ? List.of() : windows.read(here, minBytes, world.clock().nanos()));
  }

  /// First how much each partition got, then the keys of topics with a hot partition.
  private void ask(List<String> topics, Consumer<List<TopicTraffic>> onEnd) {
    MetadataImage now = image.get();
    gather(
        now,
        withoutKeys(topics),
        found -> {
          Map<String, Long> thresholds = new LinkedHashMap<>();
          found.forEach((name, topic) -> {
            if (!topic.hot().isEmpty()) {
              thresholds.put(name, 1L);
            }
          });
          lane.execute(() ->
              gather(
                  now,
                  thresholds,
                  withKeys -> {
                    found.putAll(withKeys);
                    onEnd.accept(List.copyOf(found.values()));
                  }));
        });
  }

  /// Asks all leaders of some topics. In the lane.
  ///
  /// @param thresholds the bytes above which a partition is sampled, by topic
  /// @param onEnd gets a map of its own, in the order of `thresholds`
  private void gather(
      MetadataImage now, Map<String, Long> thresholds, Consumer<Map<String, TopicTraffic>> onEnd) {
    Map<String, TopicTraffic> all = new LinkedHashMap<>();
    Map<Integer, List<LocalRequest>> questions = new TreeMap<>();
    thresholds.forEach((name, minBytes) -> {
      all.put(name, here(now, name, minBytes));
      for (int broker : otherLeaders(now, name)) {
        questions
            .computeIfAbsent(broker, _ -> new ArrayList<>())
            .add(new LocalRequest(name, minBytes));
      }
    });
    survey.ask(
        now,
        questions,
        answers -> {
          for (TopicTraffic answer : answers) {
            all.computeIfPresent(answer.topic(), (_, known) -> known.with(answer));
          }
          onEnd.accept(all);
        });
  }

  private Set<Integer> otherLeaders(MetadataImage now, String name) {
    Set<Integer> leaders = new TreeSet<>();
    TopicImage topic = now.topics().getTopic(name);
    if (topic != null) {
      for (PartitionRegistration partition : topic.partitions().values()) {
        if (partition.leader >= 0 && partition.leader != nodeId) {
          leaders.add(partition.leader);
        }
      }
    }
    return leaders;
  }
}
