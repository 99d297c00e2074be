package io.balsa.internal.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClassPreloaderTest {
    record Root(Root cycle, Broken broken, Branch branch) {
        static final Object INITIALIZED = new Initialized();
    }

    record Broken(Missing missing) {}

    record Branch(Leaf leaf) {}

    record Leaf() {}

    record Missing() {}

    record Initialized() {}

    @Test
    void followsFieldsPastMissingClassesAndInitializesNothing() throws Exception {
        List<String> loaded = new ArrayList<>();
        URL[] tests = {Root.class.getProtectionDomain().getCodeSource().getLocation()};
        try (URLClassLoader loader = new URLClassLoader(tests, null) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                if (name.equals(Missing.class.getName())) {
                    throw new ClassNotFoundException(name);
                }
                loaded.add(name);
                return super.findClass(name);
            }
        }) {
            ClassPreloader.load(
                    List.of(Missing.class.getName(), Root.class.getName()), loader.loadClass(Broken.class.getName()));
        }

        assertThat(loaded).contains(Leaf.class.getName()).doesNotContain(Initialized.class.getName());
    }
}
