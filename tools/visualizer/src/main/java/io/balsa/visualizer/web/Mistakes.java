package io.balsa.visualizer.web;

import io.balsa.simulator.mutant.MemoryCompiler;
import io.balsa.simulator.mutant.Mutant;
import io.balsa.simulator.mutant.MutantWorld;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** The mutants of the checkout that the program runs from, each with a run in which it shows. None without a checkout. */
final class Mistakes {
    /** Only those with a recorded plan: the page plays no hosts or schema upgrades, and no run twice. */
    private final List<Mutant> mutants = Mutant.all().stream()
            .filter(mutant -> mutant.recordedPlan().isPresent())
            .toList();

    /** Only the latest is kept: each world holds a copy of every class and its compiled code. */
    private volatile @Nullable Loaded latest;

    private record Loaded(String name, MutantWorld world) {}

    /** {@code [{name, title, rule, text}]}. */
    String toJson() {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        for (Mutant mutant : mutants) {
            list.addObject()
                    .put("name", mutant.name())
                    .put("title", mutant.name().replace('-', ' '))
                    .put("rule", mutant.rule())
                    .put("text", mutant.recordedPlan().orElseThrow());
        }
        return list.toString();
    }

    /** @throws IllegalArgumentException when there is no such mutant */
    MutantWorld world(String name) {
        Loaded loaded = latest;
        if (loaded == null || !loaded.name().equals(name)) {
            loaded = new Loaded(name, make(name));
            latest = loaded;
        }
        return loaded.world();
    }

    private MutantWorld make(String name) {
        Mutant mutant = mutants.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no mistake '" + name + "'"));
        return new MutantWorld(MemoryCompiler.compile(mutant.sources()));
    }
}
