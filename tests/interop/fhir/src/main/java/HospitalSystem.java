import ca.uhn.fhir.context.FhirContext;
import ca.uhn.fhir.rest.api.SearchStyleEnum;
import ca.uhn.fhir.rest.client.api.IGenericClient;
import ca.uhn.fhir.rest.client.interceptor.BearerTokenAuthInterceptor;
import ca.uhn.fhir.rest.gclient.StringClientParam;
import java.util.Date;
import org.hl7.fhir.r4.model.Bundle;
import org.hl7.fhir.r4.model.ContactPoint.ContactPointSystem;
import org.hl7.fhir.r4.model.DateType;
import org.hl7.fhir.r4.model.Medication;
import org.hl7.fhir.r4.model.MedicationDispense;
import org.hl7.fhir.r4.model.MedicationDispense.MedicationDispenseStatus;
import org.hl7.fhir.r4.model.Patient;
import org.hl7.fhir.r4.model.Reference;

/** What a hospital's system does with HAPI FHIR: each step prints `ok`, or ends the program. */
final class HospitalSystem {
  private static final String LOT = "HAPI-1";

  /** The node's address and a token. */
  public static void main(String[] arguments) {
    FhirContext context = FhirContext.forR4();
    IGenericClient client = context.newRestfulGenericClient(arguments[0] + "/fhir");
    client.registerInterceptor(new BearerTokenAuthInterceptor(arguments[1]));

    Patient entered = new Patient();
    entered.addName().setFamily("Hapizadeh").addGiven("Ada");
    entered.addIdentifier().setSystem("urn:example:file").setValue("HAPI-7");
    entered.setBirthDateElement(new DateType("1950-03-01"));
    String patient = client.create().resource(entered).execute().getId().getIdPart();
    told("entered", patient != null);

    Bundle found = client.search().forResource(Patient.class).where(Patient.FAMILY.matches().value("hapi"))
        .and(Patient.BIRTHDATE.exactly().day("1950-03-01")).usingStyle(SearchStyleEnum.POST).returnBundle(Bundle.class).execute();
    told("found", found.getTotal() == 1 && found.getEntryFirstRep().getResource().getIdElement().getIdPart().equals(patient));

    Patient read = client.read().resource(Patient.class).withId(patient).execute();
    read.addTelecom().setSystem(ContactPointSystem.PHONE).setValue("+44 1632 960001");
    client.update().resource(read).execute();
    Patient updated = client.read().resource(Patient.class).withId(patient).execute();
    told("updated", updated.getTelecomFirstRep().getValue().endsWith("960001") && updated.getMeta().getVersionId().equals("2"));

    Medication pack = new Medication();
    pack.getCode().setText("Amoxicillin 500 mg").addCoding().setSystem("https://id.gs1.org/01").setCode("09504000059101");
    pack.getBatch().setLotNumber(LOT);
    String medication = client.create().resource(pack).execute().getId().toUnqualifiedVersionless().getValue();
    MedicationDispense given = new MedicationDispense();
    given.setStatus(MedicationDispenseStatus.COMPLETED).setMedication(new Reference(medication)).setSubject(new Reference("Patient/" + patient));
    given.setWhenHandedOver(new Date());
    told("dispensed", client.create().resource(given).execute().getId() != null);

    Bundle reached = client.search().forResource(MedicationDispense.class)
        .where(new StringClientParam("medication.lot-number").matches().value(LOT)).returnBundle(Bundle.class).execute();
    MedicationDispense record = (MedicationDispense) reached.getEntryFirstRep().getResource();
    told("found by batch", reached.getEntry().size() == 1 && record.getSubject().getReference().endsWith(patient));
  }

  private static void told(String step, boolean isRight) {
    if (!isRight) {
      System.err.println(step + ": not as it should be");
      System.exit(1);
    }
    System.out.println("ok");
  }
}
