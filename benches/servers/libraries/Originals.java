import com.alibaba.csp.sentinel.SphU;
import com.alibaba.csp.sentinel.Tracer;
import com.alibaba.csp.sentinel.slots.block.BlockException;
import com.alibaba.csp.sentinel.slots.block.RuleConstant;
import com.alibaba.csp.sentinel.slots.block.degrade.DegradeRule;
import com.alibaba.csp.sentinel.slots.block.degrade.DegradeRuleManager;
import com.alibaba.csp.sentinel.slots.block.flow.FlowRule;
import com.alibaba.csp.sentinel.slots.block.flow.FlowRuleManager;
import com.google.common.util.concurrent.RateLimiter;
import com.netflix.hystrix.Hystrix;
import com.netflix.hystrix.HystrixCommandGroupKey;
import com.netflix.hystrix.HystrixCommandKey;
import com.netflix.hystrix.HystrixCommandProperties;
import com.netflix.hystrix.HystrixObservableCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.springframework.core.retry.RetryPolicy;
import org.springframework.retry.backoff.BackOffPolicyBuilder;
import org.springframework.retry.policy.SimpleRetryPolicy;
import rx.Observable;
import rx.plugins.RxJavaHooks;
import rx.schedulers.TestScheduler;
import rx.subjects.PublishSubject;

/**
 * The originals of the presets as a plugin. Hystrix and Sentinel keep global state, so only the newest object works. Times in
 * settings are milliseconds, unless their names say otherwise.
 */
final class Originals {
  private static final Exception FAILURE = new IllegalStateException();
  private static int objects;

  /** The settings of one library. */
  record Settings(Map<String, String> all, String section) {
    boolean has(String key) {
      return all.containsKey(section + "." + key);
    }

    double number(String key) {
      return Double.parseDouble(all.get(section + "." + key));
    }

    void whole(String key, Consumer<Integer> set) {
      if (has(key)) set.accept((int) number(key));
    }
  }

  public static void main(String[] arguments) throws Exception {
    Protocol.serve("originals", all -> {
      var settings = new Settings(all, all.keySet().iterator().next().split("\\.")[0]);
      return switch (settings.section) {
        case "hystrix" -> hystrix(settings);
        case "flow", "degrade" -> sentinel(all);
        case "spring_retry" -> springRetry(settings);
        case "spring_framework" -> springFramework(settings);
        case "guava" -> guava(settings);
        default -> Resilience4j.create(all);
      };
    });
  }

  static HystrixCommandProperties.Setter hystrixProperties(Settings settings) {
    var properties = HystrixCommandProperties.Setter().withRequestLogEnabled(false);
    settings.whole("timeoutInMilliseconds", properties::withExecutionTimeoutInMilliseconds);
    settings.whole("requestVolumeThreshold", properties::withCircuitBreakerRequestVolumeThreshold);
    settings.whole("errorThresholdPercentage", properties::withCircuitBreakerErrorThresholdPercentage);
    settings.whole("sleepWindowInMilliseconds", properties::withCircuitBreakerSleepWindowInMilliseconds);
    settings.whole("rollingStatsTimeInMilliseconds", properties::withMetricsRollingStatisticalWindowInMilliseconds);
    settings.whole("healthSnapshotIntervalInMilliseconds", properties::withMetricsHealthSnapshotIntervalInMilliseconds);
    settings.whole("coreSize", properties::withExecutionIsolationSemaphoreMaxConcurrentRequests);
    return properties;
  }

  /** A semaphore stands for the thread pool, and a timeout comes as a failure. */
  private static Protocol.Policy hystrix(Settings settings) {
    Hystrix.reset();
    var timers = new TestScheduler();
    RxJavaHooks.setOnComputationScheduler(replaced -> timers);
    var command = HystrixObservableCommand.Setter.withGroupKey(HystrixCommandGroupKey.Factory.asKey("group"))
        .andCommandKey(HystrixCommandKey.Factory.asKey("command" + ++objects))
        .andCommandPropertiesDefaults(hystrixProperties(settings).withExecutionTimeoutEnabled(false));
    Runnable catchUp = () -> timers.advanceTimeTo(Simulated.currentTimeMillis(), TimeUnit.MILLISECONDS);
    return () -> {
      catchUp.run();
      PublishSubject<Object> response = PublishSubject.create();
      var subscription = new HystrixObservableCommand<Object>(command) {
        @Override
        protected Observable<Object> construct() {
          return response;
        }

        @Override
        protected Observable<Object> resumeWithFallback() {
          return Observable.empty();
        }
      }.toObservable().subscribe();
      if (!response.hasObservers()) return null;
      return outcome -> {
        catchUp.run();
        switch (outcome) {
          case "success" -> response.onCompleted();
          case "cancelled" -> subscription.unsubscribe();
          default -> response.onError(FAILURE);
        }
        return false;
      };
    };
  }

  /** Loads the rules, and returns the name of their resource. */
  static String sentinelResource(Map<String, String> all) {
    String resource = "resource" + ++objects;
    Settings flow = new Settings(all, "flow"), threads = new Settings(all, "threads"), degrade = new Settings(all, "degrade");
    var limits = new ArrayList<FlowRule>();
    if (flow.has("count")) {
      var rule = new FlowRule(resource).setCount(flow.number("count"));
      rule.setControlBehavior((flow.has("warmUpPeriodSec") ? 1 : 0) + (flow.has("maxQueueingTimeMs") ? 2 : 0));
      flow.whole("warmUpPeriodSec", rule::setWarmUpPeriodSec);
      flow.whole("maxQueueingTimeMs", rule::setMaxQueueingTimeMs);
      limits.add(rule);
    }
    threads.whole("count", count -> limits.add(new FlowRule(resource).setCount(count).setGrade(RuleConstant.FLOW_GRADE_THREAD)));
    FlowRuleManager.loadRules(limits);
    if (degrade.has("count")) {
      var rule = new DegradeRule(resource).setCount(degrade.number("count"));
      degrade.whole("grade", rule::setGrade);
      degrade.whole("timeWindow", rule::setTimeWindow);
      degrade.whole("minRequestAmount", rule::setMinRequestAmount);
      degrade.whole("statIntervalMs", rule::setStatIntervalMs);
      if (degrade.has("slowRatioThreshold")) rule.setSlowRatioThreshold(degrade.number("slowRatioThreshold"));
      DegradeRuleManager.loadRules(List.of(rule));
    }
    return resource;
  }

  private static Protocol.Policy sentinel(Map<String, String> all) {
    String resource = sentinelResource(all);
    return () -> {
      try {
        var entry = SphU.asyncEntry(resource);
        return outcome -> {
          if (!outcome.equals("success")) Tracer.traceEntry(FAILURE, entry);
          entry.exit();
          return false;
        };
      } catch (BlockException rejected) {
        return null;
      }
    };
  }

  private static Protocol.Policy springRetry(Settings settings) {
    Protocol.needsSeeds = true;
    var builder = BackOffPolicyBuilder.newBuilder().random(settings.has("random"));
    settings.whole("delay", builder::delay);
    settings.whole("maxDelay", builder::maxDelay);
    if (settings.has("multiplier")) builder.multiplier(settings.number("multiplier"));
    var backoff = builder.build();
    var policy = new SimpleRetryPolicy((int) settings.number("maxAttempts"));
    return () -> {
      var context = policy.open(null);
      var pauses = backoff.start(context);
      return outcome -> {
        if (!Resilience4j.FAILURES.containsKey(outcome)) return false;
        policy.registerThrowable(context, FAILURE);
        if (policy.canRetry(context)) backoff.backOff(pauses);
        return policy.canRetry(context);
      };
    };
  }

  private static Protocol.Policy springFramework(Settings settings) {
    Protocol.needsSeeds = true;
    var builder = RetryPolicy.builder();
    settings.whole("maxRetries", builder::maxRetries);
    settings.whole("delay", millis -> builder.delay(Duration.ofMillis(millis)));
    settings.whole("maxDelay", millis -> builder.maxDelay(Duration.ofMillis(millis)));
    settings.whole("jitter", millis -> builder.jitter(Duration.ofMillis(millis)));
    if (settings.has("multiplier")) builder.multiplier(settings.number("multiplier"));
    var backoff = builder.build().getBackOff();
    return () -> {
      var pauses = backoff.start();
      return outcome -> {
        long millis = Resilience4j.FAILURES.containsKey(outcome) ? pauses.nextBackOff() : -1;
        Simulated.sleep(Math.max(millis, 0));
        return millis >= 0;
      };
    };
  }

  private static Protocol.Policy guava(Settings settings) {
    var limiter = RateLimiter.create(settings.number("rate"), Duration.ofMillis((long) settings.number("warmupPeriod")));
    return () -> limiter.tryAcquire(Duration.ofMillis((long) settings.number("timeout"))) ? outcome -> false : null;
  }
}
