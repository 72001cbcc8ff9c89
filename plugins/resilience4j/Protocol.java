import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Version 1 of stormglass's plugin protocol. It knows no library. */
final class Protocol {
  /** The state of one calling instance. A sleep in its methods becomes a wait of the call. */
  interface Policy {
    /** Returns null to reject the call. */
    Call admit() throws Exception;

    /** For a circuit breaker: " closed", " open" or " half_open". */
    default String state() {
      return "";
    }
  }

  interface Call {
    /** Returns whether to try again. */
    boolean end(String outcome) throws Exception;
  }

  interface Library {
    Policy create(Map<String, String> settings) throws Exception;
  }

  private record Instance(Policy policy, Simulated clock, Map<String, Call> calls) {}

  /** A library sets this while it creates a policy that draws random numbers. */
  static boolean needsSeeds;

  private final Map<String, Instance> objects = new HashMap<>();

  static void serve(String version, Library library) throws Exception {
    var output = new FileOutputStream(FileDescriptor.out);
    System.setOut(System.err);
    output.write(("stormglass-plugin 1 " + version + "\n").getBytes(UTF_8));
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    var protocol = new Protocol();
    for (String line; (line = input.readLine()) != null; ) {
      String[] words = line.split(" ");
      if (words[0].equals("drop")) {
        protocol.objects.remove(words[1]);
      } else {
        String response = words[0].equals("new") ? protocol.create(words, library) : protocol.decide(words);
        output.write((response + "\n").getBytes(UTF_8));
      }
    }
    System.exit(0);
  }

  static Map<String, String> settings(List<String> words) {
    var settings = new LinkedHashMap<String, String>();
    for (String word : words) {
      String[] pair = word.split("=", 2);
      settings.put(URLDecoder.decode(pair[0], UTF_8), URLDecoder.decode(pair[1], UTF_8));
    }
    return settings;
  }

  private String create(String[] words, Library library) {
    var clock = new Simulated();
    clock.enter(0, 0);
    needsSeeds = false;
    try {
      Policy policy = library.create(settings(List.of(words).subList(2, words.length)));
      objects.put(words[1], new Instance(policy, clock, new HashMap<>()));
      return (needsSeeds ? "ok random" : "ok") + policy.state();
    } catch (Exception refusal) {
      return "error " + String.valueOf(refusal.getMessage()).replace('\n', ' ');
    }
  }

  private String decide(String[] words) throws Exception {
    Instance object = objects.get(words[1]);
    object.clock.enter(Long.parseLong(words[3]), Long.parseUnsignedLong(words[4]));
    String decision;
    if (words[0].equals("admit")) {
      Call call = object.policy.admit();
      if (call != null) object.calls.put(words[2], call);
      decision = call == null ? "reject" : object.clock.slept > 0 ? "wait " + object.clock.slept : "pass";
    } else if (object.calls.get(words[2]).end(words[5])) {
      decision = "retry " + object.clock.slept;
    } else {
      object.calls.remove(words[2]);
      decision = "done";
    }
    return decision + object.policy.state();
  }
}
