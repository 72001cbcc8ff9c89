import com.alibaba.csp.sentinel.SphU;
import com.alibaba.csp.sentinel.Tracer;
import com.alibaba.csp.sentinel.slots.block.BlockException;
import com.netflix.hystrix.HystrixCommand;
import com.netflix.hystrix.HystrixCommandGroupKey;
import com.netflix.hystrix.HystrixCommandKey;
import com.netflix.hystrix.HystrixThreadPoolProperties;
import com.netflix.hystrix.exception.HystrixRuntimeException;
import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadFullException;
import io.github.resilience4j.bulkhead.ThreadPoolBulkhead;
import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.common.CompositeCustomizer;
import io.github.resilience4j.common.bulkhead.configuration.CommonBulkheadConfigurationProperties;
import io.github.resilience4j.common.bulkhead.configuration.CommonThreadPoolBulkheadConfigurationProperties;
import io.github.resilience4j.common.timelimiter.configuration.CommonTimeLimiterConfigurationProperties;
import io.github.resilience4j.ratelimiter.RateLimiter;
import io.github.resilience4j.ratelimiter.RequestNotPermitted;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.timelimiter.TimeLimiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A library's whole stack on the real clock, with threads and loopback sockets. The arguments are a scenario as KEY=VALUE. Prints
 * the calls that were sent and rejected.
 */
final class RealTime {
  private static final ExecutorService THREADS = Executors.newCachedThreadPool();
  private static final AtomicInteger SENT = new AtomicInteger(), REJECTED = new AtomicInteger();
  private static final InetAddress HOST = InetAddress.getLoopbackAddress();
  private static volatile long start;

  public static void main(String[] arguments) throws Exception {
    var all = Protocol.settings(List.of(arguments));
    var run = new Originals.Settings(all, "run");
    var random = new Random((long) run.number("seed"));
    var server = new ServerSocket(0, 1000, HOST);
    var ofServer = new Random(random.nextLong());
    THREADS.submit(() -> {
      while (true) {
        Socket socket = server.accept();
        THREADS.submit(() -> respond(socket, all, ofServer));
      }
    });
    Supplier<Object> request = () -> request(server.getLocalPort());
    // Classes load during the first call, which is far slower than any other. So another stack makes one before.
    guarded(all, () -> "", "first").call();
    Callable<Object> call = guarded(all, request, "measured");
    start = System.nanoTime();
    for (double at = 0; at < run.number("duration"); ) {
      THREADS.submit(() -> count(call));
      at += random.nextExponential() / run.number("rate");
      while (seconds() < at) LockSupport.parkNanos((long) ((at - seconds()) * 1e9));
    }
    System.out.println(SENT + " " + REJECTED);
    System.exit(0);
  }

  private static double seconds() {
    return (System.nanoTime() - start) / 1e9;
  }

  private static Object respond(Socket socket, Map<String, String> all, Random random) throws Exception {
    var phase = new Originals.Settings(all, "phases.0");
    for (int number = 1; all.containsKey("phases." + number + ".from"); number++) {
      var next = new Originals.Settings(all, "phases." + number);
      if (next.number("from") <= seconds()) phase = next;
    }
    boolean hangs = phase.has("hangs") && random.nextDouble() < phase.number("hangs");
    boolean fails = phase.has("errors") && random.nextDouble() < phase.number("errors");
    try (socket) {
      Thread.sleep((long) phase.number(hangs ? "hang_ms" : "latency_ms"));
      socket.getOutputStream().write(fails ? 1 : 0);
    }
    return null;
  }

  private static Object request(int port) {
    SENT.incrementAndGet();
    try (var socket = new Socket(HOST, port)) {
      if (socket.getInputStream().read() != 0) throw new IllegalStateException("the server has failed");
      return "";
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  private static void count(Callable<Object> call) {
    try {
      call.call();
    } catch (Exception failure) {
      for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
        if (cause instanceof CallNotPermittedException || cause instanceof BulkheadFullException
            || cause instanceof RequestNotPermitted || cause instanceof BlockException || cause instanceof RejectedExecutionException
            || cause instanceof HystrixRuntimeException hystrix && hystrix.getFailureType() == HystrixRuntimeException.FailureType.SHORTCIRCUIT) {
          REJECTED.incrementAndGet();
          return;
        }
      }
    }
  }

  private static Callable<Object> guarded(Map<String, String> all, Supplier<Object> request, String name) throws Exception {
    return switch (all.get("library")) {
      case "resilience4j" -> resilience4j(all, request);
      case "hystrix" -> hystrix(new Originals.Settings(all, "hystrix"), request, name);
      default -> sentinel(Originals.sentinelResource(all), request);
    };
  }

  /** In the order of its annotations, around a method that returns a future. */
  private static Callable<Object> resilience4j(Map<String, String> all, Supplier<Object> request) throws Exception {
    Predicate<String> has = module -> all.keySet().stream().anyMatch(key -> key.startsWith(module + "."));
    var timers = Executors.newScheduledThreadPool(64);
    Supplier<CompletionStage<Object>> call = () -> CompletableFuture.supplyAsync(request, THREADS);
    if (has.test("bulkhead")) {
      var own = Resilience4j.fill(new CommonBulkheadConfigurationProperties.InstanceProperties(), "bulkhead", all);
      var config = new CommonBulkheadConfigurationProperties().createBulkheadConfig(own, new CompositeCustomizer<>(List.of()), "b");
      call = Bulkhead.decorateCompletionStage(Bulkhead.of("b", config), call);
    } else if (has.test("thread-pool-bulkhead")) {
      var own = Resilience4j.fill(new CommonThreadPoolBulkheadConfigurationProperties.InstanceProperties(), "thread-pool-bulkhead", all);
      var config = new CommonThreadPoolBulkheadConfigurationProperties().createThreadPoolBulkheadConfig(own, new CompositeCustomizer<>(List.of()), "b");
      var pool = ThreadPoolBulkhead.of("b", config);
      call = () -> {
        try {
          return pool.executeSupplier(request);
        } catch (BulkheadFullException full) {
          return CompletableFuture.failedFuture(full);
        }
      };
    }
    if (has.test("timelimiter")) {
      var own = Resilience4j.fill(new CommonTimeLimiterConfigurationProperties.InstanceProperties(), "timelimiter", all);
      var config = new CommonTimeLimiterConfigurationProperties().createTimeLimiterConfig("t", own, new CompositeCustomizer<>(List.of()));
      call = TimeLimiter.of(config).decorateCompletionStage(timers, call);
    }
    if (has.test("ratelimiter")) call = RateLimiter.decorateCompletionStage(Resilience4j.limiter(all), call);
    if (has.test("circuitbreaker")) call = CircuitBreaker.decorateCompletionStage(Resilience4j.breaker(all), call);
    if (has.test("retry")) call = Retry.decorateCompletionStage(Resilience4j.retry(all), timers, call);
    var whole = call;
    return () -> whole.get().toCompletableFuture().get();
  }

  private static Callable<Object> hystrix(Originals.Settings settings, Supplier<Object> request, String name) {
    var pool = HystrixThreadPoolProperties.Setter();
    settings.whole("coreSize", pool::withCoreSize);
    var command = HystrixCommand.Setter.withGroupKey(HystrixCommandGroupKey.Factory.asKey(name))
        .andCommandKey(HystrixCommandKey.Factory.asKey(name))
        .andCommandPropertiesDefaults(Originals.hystrixProperties(settings))
        .andThreadPoolPropertiesDefaults(pool);
    return () -> new HystrixCommand<Object>(command) {
      @Override
      protected Object run() {
        return request.get();
      }
    }.execute();
  }

  private static Callable<Object> sentinel(String resource, Supplier<Object> request) {
    return () -> {
      var entry = SphU.entry(resource);
      try {
        return request.get();
      } catch (RuntimeException failure) {
        Tracer.traceEntry(failure, entry);
        throw failure;
      } finally {
        entry.exit();
      }
    };
  }
}
