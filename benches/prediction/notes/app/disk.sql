-- Kinto's statements are its own. A policy makes each wait once for every table that it uses.
DO $$
DECLARE
    name text;
    ms int;
BEGIN
    FOR name, ms IN VALUES ('objects', 14), ('access_control_entries', 8), ('user_principals', 5) LOOP
        EXECUTE format('ALTER TABLE %I ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY', name);
        EXECUTE format('CREATE POLICY disk ON %I USING ((SELECT work(about(%s))) = 1)', name, ms);
    END LOOP;
END $$;
